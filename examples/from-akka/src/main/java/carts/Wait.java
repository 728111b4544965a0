package carts;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Polls a condition. */
final class Wait {
    interface Condition {
        boolean holds() throws SQLException;
    }

    private Wait() {}

    static void until(String what, Condition condition) throws SQLException, InterruptedException {
        if (!atMost(Carts.WITHIN, condition)) {
            throw new IllegalStateException(
                    "waited %d s in vain until %s".formatted(Carts.WITHIN.toSeconds(), what));
        }
    }

    /** Whether the condition has become true in that time. */
    static boolean atMost(Duration limit, Condition condition)
            throws SQLException, InterruptedException {
        long endNanos = System.nanoTime() + limit.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - endNanos > 0) return false;
            TimeUnit.MILLISECONDS.sleep(10);
        }
        return true;
    }
}
