package io.ringfence.api.internal.client;

import io.ringfence.api.OpenedSession;
import io.ringfence.protocol.InSession;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The numbers of a session's commands. The replicas remember all replies from the lowest
 * outstanding number on, up to a count and a size. The client knows only the count, so the window
 * narrows when replies are too large for it, and widens again slowly. Not thread-safe.
 */
final class SessionWindow {
    /** The window widens by one number after this many outcomes. */
    private static final int OUTCOMES_PER_NUMBER = 16;

    /** In the order of their numbers. */
    private final Set<Long> outstanding = new LinkedHashSet<>();

    private long last;
    private long size = Integer.MAX_VALUE;
    private int outcomes;

    /** Empty while the window is full. A command that is alone always gets a number. */
    Optional<InSession> next(OpenedSession open) {
        long lowest = outstanding.isEmpty() ? last + 1 : outstanding.iterator().next();
        if (last + 1 - lowest >= Math.min(size, open.outstandingMax())) return Optional.empty();
        outstanding.add(++last);
        return Optional.of(new InSession(open.id(), last, lowest));
    }

    /**
     * The command has its outcome, or is never sent.
     *
     * @param overflowed whether the replicas had no room for its reply
     */
    void release(InSession command, boolean overflowed) {
        outstanding.remove(command.sequence());
        if (overflowed) {
            long before = command.sequence() - command.acknowledgedBelow();
            size = Math.max(1, Math.min(size, before * 3 / 4));
        } else if (++outcomes == OUTCOMES_PER_NUMBER) {
            outcomes = 0;
            size++;
        }
    }
}
