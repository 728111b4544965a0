package io.ringfence.internal.table;

import io.ringfence.entity.internal.EntityRange;
import java.util.List;

/**
 * What one transaction writes: the decisions after one position, and then a page of the refill,
 * which was read at the next position. So no row goes back in time.
 *
 * @param swept the keys of rows that have no entity
 * @param filled the entities to compare with their rows
 * @param behind whether the replica had applied further entries
 */
record Batch(
        TablePosition from,
        TablePosition to,
        List<LoggedDecision> decisions,
        List<String> swept,
        List<EntityRange.Item> filled,
        boolean behind) {}
