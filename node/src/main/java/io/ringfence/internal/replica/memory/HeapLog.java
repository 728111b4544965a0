package io.ringfence.internal.replica.memory;

import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import org.slf4j.Logger;

/** Logs when a node's heap passes a mark, and each hour while it is above one. Not thread-safe. */
final class HeapLog {
    private static final long REPEAT_MILLIS = 3_600_000;
    private static final long MIB = 1 << 20;

    private final Logger log;
    private HeapLevel logged = HeapLevel.ROOM;
    private long warnedAtMillis;
    private boolean unmeasuredLogged;

    HeapLog(Logger log) {
        this.log = log;
    }

    void measured(HeapReading now, long nowMillis) {
        // Giving back asks nothing more of an operator than the warning does.
        HeapLevel level = now.level() == HeapLevel.GIVING_BACK ? HeapLevel.WARNING : now.level();
        HeapLevel before = logged;
        logged = level;
        if (before.isAtLeast(HeapLevel.FULL) && !level.isAtLeast(HeapLevel.FULL)) {
            log.info("this node is no longer full: it has used {}", used(now));
        } else if (level == HeapLevel.ROOM) {
            if (before != level) log.info("this node has room again: it has used {}", used(now));
        } else if (!before.isAtLeast(level) || nowMillis - warnedAtMillis >= REPEAT_MILLIS) {
            warnedAtMillis = nowMillis;
            warn(now);
        }
    }

    /** Whether a warning or an error was logged, and the node has had no room since. */
    boolean hasWarned() {
        return logged != HeapLevel.ROOM;
    }

    private void warn(HeapReading now) {
        if (now.level().isAtLeast(HeapLevel.FULL)) {
            log.error(
                    "this node is full: it has used {}. Its groups reject commands that {} the"
                            + " state. Delete data, or give the JVM more heap (-Xmx)",
                    used(now),
                    now.level() == HeapLevel.FULL ? "grow" : "grow or may grow");
        } else {
            log.warn(
                    "the heap is filling up: this node has used {}, and is full at {} MiB. Delete"
                            + " data, or give the JVM more heap (-Xmx)",
                    used(now),
                    now.fullBytes() / MIB);
        }
    }

    /** The collector is not one whose figures the node understands. */
    void unsupported() {
        if (unmeasuredLogged) return;
        unmeasuredLogged = true;
        log.warn(
                "this node cannot measure its heap with this JVM's garbage collector, so it may run"
                    + " out of memory before it is full, or garbage may make it full. Use another"
                    + " collector, such as G1 or ZGC, or set ringfence.heap.full = off");
    }

    /** The JVM does not carry out a full collection. */
    void ignored() {
        if (unmeasuredLogged) return;
        unmeasuredLogged = true;
        log.warn(
                "the JVM ignores requests for a full garbage collection, so old garbage counts as"
                    + " used heap, and may make this node full. Remove -XX:+DisableExplicitGC and"
                    + " -XX:+ExplicitGCInvokesConcurrent, or set ringfence.heap.full = off");
    }

    private static String used(HeapReading now) {
        return "%s %% of its heap (%s of %s MiB)"
                .formatted(now.percent(), now.liveBytes() / MIB, now.maxBytes() / MIB);
    }
}
