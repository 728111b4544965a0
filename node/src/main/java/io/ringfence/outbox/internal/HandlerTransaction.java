package io.ringfence.outbox.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Lends a transaction to a handler, and fails unless the handler leaves it intact. A proxy rejects
 * the methods that end a transaction. A cursor covers SQL text and unwrapped connections: a
 * rollback closes the cursor, and a commit evaluates its query, which fails.
 */
public final class HandlerTransaction implements InvocationHandler {
    private static final String GUARD =
            "DECLARE ringfence_outbox_guard CURSOR WITH HOLD FOR SELECT ('the handler of an outbox"
                    + " must not commit' || left(random()::text, 0))::int";
    private static final String ADVICE =
            ", so nothing was written. To continue after an error, roll back to a"
                    + " savepoint, or use ON CONFLICT";
    private static final String FAILED_TRANSACTION = "25P02";
    private static final String NO_SUCH_CURSOR = "34000";

    /** Statements in a transaction that another party ends. */
    public interface Work {
        void on(Connection sql) throws SQLException;
    }

    private final Connection connection;
    private volatile SQLException violation;

    private HandlerTransaction(Connection connection) {
        this.connection = connection;
    }

    public static void run(Connection sql, Work handler) throws SQLException {
        HandlerTransaction lent = new HandlerTransaction(sql);
        try (Statement guard = sql.createStatement()) {
            guard.execute(GUARD);
            handler.on(lent.proxy());
            if (lent.violation != null) throw lent.violation;
            closeGuard(guard);
        }
    }

    private static void closeGuard(Statement guard) throws SQLException {
        try {
            guard.execute("CLOSE ringfence_outbox_guard");
        } catch (SQLException e) {
            if (FAILED_TRANSACTION.equals(e.getSQLState())) {
                throw new SQLException(
                        "the handler caught an error that aborted the transaction" + ADVICE, e);
            }
            if (!NO_SUCH_CURSOR.equals(e.getSQLState())) throw e;
            throw new SQLException("the handler ended the transaction" + ADVICE, e);
        }
    }

    /** Has the driver's interfaces too, so that a cast to {@code PGConnection} works. */
    private Connection proxy() {
        Set<Class<?>> types = new LinkedHashSet<>(List.of(Connection.class));
        for (Class<?> c = connection.getClass(); c != null; c = c.getSuperclass()) {
            for (Class<?> each : c.getInterfaces()) {
                if (Modifier.isPublic(each.getModifiers()) && !each.isSealed()) types.add(each);
            }
        }
        ClassLoader loader = connection.getClass().getClassLoader();
        return (Connection) Proxy.newProxyInstance(loader, types.toArray(Class<?>[]::new), this);
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (endsTransaction(method, arguments)) {
            violation =
                    new SQLException(
                            "the handler called "
                                    + method.getName()
                                    + " on its connection"
                                    + ADVICE);
            throw violation;
        }
        if (method.getName().equals("equals") && method.getDeclaringClass() == Object.class) {
            return proxy == arguments[0];
        }
        try {
            return method.invoke(connection, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static boolean endsTransaction(Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "commit", "close", "abort" -> true;
            case "rollback" -> method.getParameterCount() == 0;
            case "setAutoCommit" -> (Boolean) arguments[0];
            default -> false;
        };
    }
}
