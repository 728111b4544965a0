package carts;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * Follows the {@link Mode}, and holds this node's requests during a pause. The gate keeps requests
 * from failing. It is the fences that keep a second system from writing.
 */
final class Gate implements AutoCloseable {
    /** A node that has not read the mode for this time holds its requests. */
    static final Duration MODE_AGE_MAX = Duration.ofSeconds(3);

    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 50;
    private static final Mode.Stored UNKNOWN = new Mode.Stored(Mode.FENCED, 0);

    /** The name of a gate's connection while its node may have requests in flight. */
    private static final String OPEN = "carts: gate open";

    private final String jdbcUrl;
    private final Thread follower = new Thread(this::follow, "carts-gate");
    private Mode.Stored seen = UNKNOWN;
    private long seenNanos;
    private int inFlight;

    Gate(String jdbcUrl) {
        this.jdbcUrl = jdbcUrl;
        follower.setDaemon(true);
        follower.start();
    }

    /** Whether all nodes have noticed a pause, and have finished their requests. */
    static boolean allClosed(Connection sql) throws SQLException {
        String open =
                """
                SELECT count(*) FROM pg_stat_activity
                WHERE datname = current_database() AND application_name = ?
                """;
        return Sql.number(sql, open, OPEN) == 0;
    }

    /** Runs the request once a system serves. */
    <T> T pass(Function<Mode.Stored, T> request) throws InterruptedException, TimeoutException {
        Mode.Stored mode = enter();
        try {
            return request.apply(mode);
        } finally {
            leave();
        }
    }

    private synchronized Mode.Stored enter() throws InterruptedException, TimeoutException {
        long endNanos = System.nanoTime() + WAIT_MAX.toNanos();
        while (!seen.mode().serves() || System.nanoTime() - seenNanos > MODE_AGE_MAX.toNanos()) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0) {
                throw new TimeoutException("paused: repeat the switch, or check the database");
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        inFlight++;
        return seen;
    }

    private synchronized void leave() {
        inFlight--;
    }

    private void follow() {
        try {
            while (true) {
                try (Connection sql = DriverManager.getConnection(jdbcUrl)) {
                    sql.setNetworkTimeout(Runnable::run, (int) MODE_AGE_MAX.toMillis());
                    poll(sql);
                } catch (SQLException e) {
                    see(UNKNOWN, System.nanoTime()); // A switch no longer waits for this node.
                    LoggerFactory.getLogger(Gate.class).error("cannot read the mode: {}", e + "");
                    TimeUnit.SECONDS.sleep(1);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll(Connection sql) throws SQLException, InterruptedException {
        while (true) {
            long nanos = System.nanoTime();
            Mode.Stored now = Mode.read(sql);
            if (now.mode().serves()) sql.setClientInfo("ApplicationName", OPEN);
            see(now, nanos);
            if (isClosed()) sql.setClientInfo("ApplicationName", "carts: gate closed");
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private synchronized void see(Mode.Stored mode, long nanos) {
        seen = mode;
        seenNanos = nanos;
        notifyAll();
    }

    private synchronized boolean isClosed() {
        return !seen.mode().serves() && inFlight == 0;
    }

    @Override
    public void close() {
        follower.interrupt();
    }
}
