package io.ringfence.internal.replica.context;

import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.MachineHooks;
import io.ringfence.api.internal.values.ValueText;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the stack traces of the errors of one group's state machine. Clients can repeat a failing
 * command at any rate, so each class of error is logged once a minute for each call. Thread-safe.
 */
public final class MachineErrors implements MachineHooks.LargeEntities {
    private static final Logger LOG = LoggerFactory.getLogger(MachineErrors.class);
    private static final long PERIOD_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int CAUSES_MAX = 5;
    private static final int LARGE_ENTITIES_MAX = 100;

    private record Kind(String call, Class<?> thrown) {}

    private final String group;
    private final Map<Kind, Long> loggedAtNanos = new ConcurrentHashMap<>();
    private final Set<String> largeEntities = new HashSet<>();

    public MachineErrors(String group) {
        this.group = group;
    }

    /**
     * Logs a programming error. A deliberate rejection is only the client's concern.
     *
     * @param call one of a few fixed texts, such as "deciding on a command"
     */
    public void logIfUnexpected(String call, Throwable thrown) {
        if (FailureText.isProgrammingError(thrown)) log(call, thrown);
    }

    /** Logs what was thrown by a call that is not meant to throw at all. */
    public void log(String call, Throwable thrown) {
        if (!isDue(new Kind(call, thrown.getClass()))) return;
        LOG.error(
                "state machine error in group {} while {} (logged at most once a minute)",
                group,
                call,
                new Abridged(thrown, CAUSES_MAX));
    }

    /** Logs that a timer could not fire. */
    public void logPostponed(String key, String why) {
        if (!isDue(new Kind("postponing a timer", String.class))) return;
        LOG.warn(
                "a timer of group {} is postponed (logged at most once a minute): {}",
                group,
                (key + ": " + why).replaceAll("[\\p{Cc}\\v]", " "));
    }

    /** Warns once of each entity. Keys come from clients, so only the first ones are named. */
    @Override
    public synchronized void written(String id, int bytes, int bytesMax) {
        if (largeEntities.size() == LARGE_ENTITIES_MAX || !largeEntities.add(id)) return;
        LOG.warn(
                "the entity {} of group {} has {} bytes, which is more than half of the limit of {}"
                        + " bytes: keep less in this entity, or split it, as docs/use/entities.md"
                        + " shows{}",
                ValueText.escaped(id),
                group,
                bytes,
                bytesMax,
                largeEntities.size() == LARGE_ENTITIES_MAX
                        ? ". Further large entities of this group are not logged"
                        : "");
    }

    private boolean isDue(Kind kind) {
        long now = System.nanoTime();
        Long last = loggedAtNanos.putIfAbsent(kind, now);
        return last == null
                || (now - last >= PERIOD_NANOS && loggedAtNanos.replace(kind, last, now));
    }

    /** A copy that is safe to log: the original's message may be huge, or may throw. */
    private static final class Abridged extends Exception {
        Abridged(Throwable original, int causes) {
            super(FailureText.withClass(original));
            try {
                setStackTrace(original.getStackTrace());
                Throwable cause = original.getCause();
                if (cause != null && causes > 0) initCause(new Abridged(cause, causes - 1));
            } catch (Throwable e) {
                addSuppressed(new Exception("incomplete, because of " + FailureText.withClass(e)));
            }
        }
    }
}
