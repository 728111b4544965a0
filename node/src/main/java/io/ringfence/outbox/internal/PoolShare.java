package io.ringfence.outbox.internal;

import io.ringfence.fence.internal.OpenConnections;
import java.lang.ref.WeakReference;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;

/**
 * Keeps the tables and outboxes of one {@code DataSource} to half of its connections, so that the
 * application has the rest while the database blocks them. One table or outbox leaves one of that
 * half to the others. Thread-safe.
 */
public final class PoolShare {
    /** The default of HikariCP, which is assumed for a pool that does not tell its size. */
    private static final int SIZE_DEFAULT = 10;

    /** Those of HikariCP, Commons DBCP, Tomcat and Druid, and c3p0 and Oracle UCP. */
    private static final List<String> SIZE_GETTERS =
            List.of("getMaximumPoolSize", "getMaxTotal", "getMaxActive", "getMaxPoolSize");

    private static final List<PoolShare> ALL = new ArrayList<>();

    /** Statements that take one connection at a time. */
    public interface Use<T> {
        T run() throws SQLException;
    }

    private final WeakReference<DataSource> pool;
    private final int connectionsMax;
    private final Semaphore together;
    private final Map<String, Semaphore> users = new ConcurrentHashMap<>();

    private PoolShare(DataSource pool) {
        this.pool = new WeakReference<>(pool);
        this.connectionsMax = Math.max(1, size(pool).orElse(SIZE_DEFAULT) / 2);
        this.together = new Semaphore(connectionsMax, true);
    }

    /**
     * Waits for its turn, in the order of arrival. An abandoned call gives its turn up.
     *
     * @param user names the table or the outbox, and is the same for all partitions
     */
    public static <T> T run(DataSource pool, String user, Use<T> use) throws SQLException {
        PoolShare share = of(unwrapped(pool));
        Semaphore own =
                share.users.computeIfAbsent(
                        user, any -> new Semaphore(Math.max(1, share.connectionsMax - 1), true));
        return holding(own, () -> holding(share.together, use));
    }

    @SuppressWarnings("ReferenceEquality") // a proxy that passes equals on is unequal to itself
    private static synchronized PoolShare of(DataSource pool) {
        ALL.removeIf(each -> each.pool.get() == null);
        for (PoolShare each : ALL) {
            if (each.pool.get() == pool) return each;
        }
        PoolShare added = new PoolShare(pool);
        ALL.add(added);
        return added;
    }

    private static <T> T holding(Semaphore turns, Use<T> use) throws SQLException {
        try {
            turns.acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("the wait for a connection was interrupted", e);
        }
        AtomicBoolean held = new AtomicBoolean(true);
        Runnable release =
                () -> {
                    if (held.getAndSet(false)) turns.release();
                };
        OpenConnections connections = OpenConnections.ofThisThread();
        try {
            connections.onAbort(release);
            return use.run();
        } finally {
            connections.forget(release);
            release.run();
        }
    }

    /** The pool behind Spring's proxies. */
    private static DataSource unwrapped(DataSource source) {
        return property(source, "getTargetDataSource", DataSource.class)
                .map(PoolShare::unwrapped)
                .orElse(source);
    }

    private static Optional<Integer> size(DataSource pool) {
        return SIZE_GETTERS.stream()
                .flatMap(getter -> property(pool, getter, Integer.class).stream())
                .filter(size -> size > 0)
                .findFirst();
    }

    /** JDBC has no method for these, and Ringfence depends on none of their libraries. */
    private static <T> Optional<T> property(DataSource source, String getter, Class<T> type) {
        try {
            Object value = source.getClass().getMethod(getter).invoke(source);
            return Optional.ofNullable(value).filter(type::isInstance).map(type::cast);
        } catch (ReflectiveOperationException doesNotSay) {
            return Optional.empty();
        }
    }
}
