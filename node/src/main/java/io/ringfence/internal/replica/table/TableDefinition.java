package io.ringfence.internal.replica.table;

import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.Kind;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.outbox.internal.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * The options of a {@code StateTable}.
 *
 * @param name valid as an identifier in SQL, once it is quoted
 * @param history the retention
 * @param names null until the table is located in its database
 */
public record TableDefinition<S>(
        String name,
        Class<? extends Entity<S, ?, ?, ?>> type,
        DataSource database,
        Optional<Duration> history,
        Optional<RowHandler<S>> handler,
        Optional<Transactions> transactions,
        TableNames names) {
    /** Follows the table's name in that of its history. */
    public static final String HISTORY = "_history";

    /** See {@code StateTable.Handler}. */
    public interface RowHandler<S> {
        void handle(Connection sql, String key, Optional<S> state) throws SQLException;
    }

    public TableDefinition(
            String name,
            Class<? extends Entity<S, ?, ?, ?>> type,
            DataSource database,
            Optional<Duration> history,
            Optional<RowHandler<S>> handler,
            Optional<Transactions> transactions) {
        this(name, type, database, history, handler, transactions, null);
    }

    TableDefinition<S> at(TableNames found) {
        return new TableDefinition<>(name, type, database, history, handler, transactions, found);
    }

    /** The table as a reader finds it. */
    TableDefinition<S> located(Connection sql) throws SQLException {
        return at(TableNames.of(sql, name));
    }

    public TableDefinition<S> withHistory(Duration retention) {
        return new TableDefinition<>(
                name, type, database, Optional.of(retention), handler, transactions);
    }

    public TableDefinition<S> withHandler(RowHandler<S> other) {
        return new TableDefinition<>(
                name, type, database, history, Optional.of(other), transactions);
    }

    public TableDefinition<S> in(Transactions others) {
        return new TableDefinition<>(name, type, database, history, handler, Optional.of(others));
    }

    /** Throws {@link IllegalArgumentException} unless that group has the table's kind. */
    @SuppressWarnings("unchecked") // the class of the entity declares the state
    public Kind<S, ?, ?, ?> kindOf(String group, Optional<EntityMachine> machine) {
        String missing = "the table %s is for %s, which is not a kind of the group %s";
        return (Kind<S, ?, ?, ?>)
                machine.stream()
                        .flatMap(found -> found.kinds().all().stream())
                        .filter(kind -> type.isInstance(kind.entity()))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new IllegalArgumentException(
                                                missing.formatted(name, type.getName(), group)));
    }

    /** The table of states, for a statement. */
    String states() {
        return names.states();
    }

    /** The table of decisions, for a statement. */
    String decisions() {
        return names.decisions();
    }

    /** The table of positions, for a statement. */
    String positions() {
        return names.positions();
    }
}
