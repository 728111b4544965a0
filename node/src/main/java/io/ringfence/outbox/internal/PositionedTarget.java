package io.ringfence.outbox.internal;

import io.ringfence.protocol.internal.effects.EventId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * A handler that stores its position together with the events.
 *
 * @param <P> published events
 */
public interface PositionedTarget<P> {
    /**
     * One transaction.
     *
     * @param owner differs between groups of the same name, and after a restore. See {@link
     *     Position#isOf}
     * @param restored whether the group had another owner before
     * @param epoch with {@code number}, higher for each later attempt of the same owner
     * @param retired other groups, whose positions are read while this one has another owner
     * @param resume gets the stored position and those others, and returns the one to continue
     *     from, or throws
     */
    record Attempt(
            String group,
            UUID owner,
            boolean restored,
            long epoch,
            long number,
            Duration statementTimeout,
            Set<String> retired,
            BiFunction<Position, Map<String, EventId>, Position> resume) {}

    /**
     * An event with its place in the outbox, which is not always the id that it was published with.
     */
    record Placed<P>(EventId id, long timeMillis, P event) {}

    /**
     * Writes the events that follow the position. Without events it only checks the position.
     *
     * @return the position, which is durable
     */
    Position write(Attempt attempt, List<Placed<P>> events) throws SQLException;

    /** The same target, whose transactions a framework begins and ends. */
    PositionedTarget<P> in(Function<DataSource, Transactions> transactions);
}
