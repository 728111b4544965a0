package io.ringfence.table;

import io.ringfence.api.internal.Facade;
import io.ringfence.entity.Entity;
import io.ringfence.internal.replica.table.TableDefinition;
import io.ringfence.internal.replica.table.TablePositions;
import io.ringfence.protocol.EntryId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * A PostgreSQL table with a row for each entity of one kind. It fills itself with the existing
 * entities, and then follows each change and deletion. It reads the log on each partition's leader,
 * so it can be added at any time, and an outage of its database never holds up a write. Immutable.
 *
 * <pre>{@code
 * var orders = StateTable.of("orders", Order.class, dataSource).withHistory(Duration.ofDays(90));
 * setup.withTable(shop, orders);
 * }</pre>
 *
 * @param <S> the state of one entity
 */
public final class StateTable<S> extends Facade<TableDefinition<S>> {
    /** Keeps further tables up to date, in the transaction that writes the entity's row. */
    @FunctionalInterface
    public interface Handler<S> {
        /**
         * Called on a thread for each partition. It may miss intermediate states, and may get the
         * same state again, so it must replace what it wrote for that key. It must not end the
         * transaction. After an exception the entity's row is not written, and the call is repeated
         * later. Other entities go on, but the table counts as failing after 20 refusals in a row.
         *
         * @param key as the table has it, which escapes NUL
         * @param state empty if the entity was deleted. As in the row, U+FFFD replaces NUL
         */
        void handle(Connection sql, String key, Optional<S> state) throws SQLException;
    }

    private static final Duration RETENTION_MAX = Duration.ofDays(1_000 * 365L);

    private final TableDefinition<S> definition;

    private StateTable(TableDefinition<S> definition) {
        this.definition = definition;
    }

    /**
     * Describes a table in the connections' default schema, which is created if it is missing.
     *
     * @param name 1 to 48 of the characters {@code a-z 0-9 _}, starting with a letter
     * @param database preferably a pool; each transaction takes one connection from it
     */
    public static <S> StateTable<S> of(
            String name, Class<? extends Entity<S, ?, ?, ?>> kind, DataSource database) {
        if (!name.matches("[a-z][a-z0-9_]{0,47}") || name.endsWith(TableDefinition.HISTORY)) {
            throw new IllegalArgumentException(
                    "a table's name must be 1 to 48 of the characters a-z 0-9 _, start with a"
                            + " letter, and not end with "
                            + TableDefinition.HISTORY);
        }
        return new StateTable<>(
                new TableDefinition<>(
                        name,
                        Objects.requireNonNull(kind, "kind"),
                        Objects.requireNonNull(database, "database"),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
    }

    /**
     * Also writes each decision to the table {@code NAME_history}, and keeps it for that long.
     * During an outage of the database, the decisions wait on the nodes' disks.
     */
    public StateTable<S> withHistory(Duration retention) {
        if (retention.toSeconds() < 1 || retention.compareTo(RETENTION_MAX) > 0) {
            throw new IllegalArgumentException(
                    "the retention must be from 1 second to 1,000 years, but is " + retention);
        }
        return new StateTable<>(definition.withHistory(retention));
    }

    /** Replaces the handler. When a table first gets one, it is called for each entity. */
    public StateTable<S> withHandler(Handler<S> handler) {
        return new StateTable<>(definition.withHandler(handler::handle));
    }

    /** The name of the table. Its status is that of the outbox {@code table.NAME}. */
    public String name() {
        return definition.name();
    }

    /** The retention of the history; empty without one. */
    public Optional<Duration> history() {
        return definition.history();
    }

    /**
     * Blocks until the table has the result of a command, so that a request reads its own write. It
     * only queries the database, so it also works in a service without a replica. While a refill
     * runs, it may have to wait until that has compared the key. It also waits while the row is
     * refused.
     *
     * @param at of the {@code Outcome.Done} of a command for that key
     * @return false if the time has passed
     */
    public boolean await(String key, EntryId at, Duration within)
            throws SQLException, InterruptedException {
        return TablePositions.await(definition, key, at, within);
    }

    @Override
    protected TableDefinition<S> internals() {
        return definition;
    }
}
