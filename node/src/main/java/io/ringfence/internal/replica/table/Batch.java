package io.ringfence.internal.replica.table;

import io.ringfence.internal.replica.entity.EntityRange;
import io.ringfence.internal.replica.table.TablePosition.Progress;
import java.util.List;

/**
 * What one transaction may write: the decisions after one position, and then a page of the refill,
 * which was read at the next position. So no row goes back in time.
 *
 * @param swept the keys of rows that have no entity, in the order of the table
 * @param filled the entities to compare with their rows; empty unless {@code swept} is
 * @param behind whether the replica had applied further entries
 */
record Batch(
        TablePosition from,
        TablePosition to,
        List<LoggedDecision> decisions,
        List<String> swept,
        List<EntityRange.Item> filled,
        boolean behind) {
    int size() {
        return decisions.size() + swept.size() + filled.size();
    }

    /** The same batch, once it has set rows aside. */
    Batch refusing() {
        return new Batch(from, to.refusing(true), decisions, swept, filled, behind);
    }

    /** Ends after that many decisions and keys: at least one, and not all. */
    Batch first(int count) {
        if (count <= decisions.size()) {
            LoggedDecision last = decisions.get(count - 1);
            long millis = last.stampMillis();
            TablePosition end = to.with(Progress.at(last.entry(), millis), from.refill());
            return new Batch(from, end, decisions.subList(0, count), List.of(), List.of(), true);
        }
        int keys = count - decisions.size();
        String last = swept.isEmpty() ? filled.get(keys - 1).key() : swept.get(keys - 1);
        return new Batch(
                from,
                to.with(to.progress(), from.refill().afterPage(SqlText.key(last), keys)),
                decisions,
                swept.subList(0, Math.min(keys, swept.size())),
                filled.subList(0, Math.min(keys, filled.size())),
                false);
    }
}
