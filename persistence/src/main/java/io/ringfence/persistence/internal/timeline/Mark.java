package io.ringfence.persistence.internal.timeline;

import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.Optional;

/**
 * How much of a replica's journal its responses have relied on.
 *
 * @param tables when the journal's tables were created, which their copies keep
 * @param nonce of the replica's incarnation; empty if its journal was deleted or rewritten on
 *     purpose, and it has not responded since
 * @param event the sequence number of the last event before a response
 * @param complete whether no response has relied on a later event
 */
record Mark(String tables, Timeline timeline, String nonce, long event, boolean complete) {
    private static final String SEPARATOR = ";";
    private static final int FIELDS = 5;

    /** Why a journal, which ends with that event, may lack what this mark stands for. */
    Optional<String> loss(Timeline now, ReplicaState state, long last) {
        if (nonce.isEmpty()) {
            return isInGroup(state) && !timeline.equals(now) ? unproven(now) : Optional.empty();
        }
        if (state.incarnation().filter(found -> found.nonce().equals(nonce)).isEmpty()) {
            return Optional.of("its database has lost the journal that it responded from");
        }
        if (last < event) {
            return Optional.of(
                    "its database has gone back to event %s, and it had acknowledged event %s"
                            .formatted(last, event));
        }
        return complete || timeline.equals(now) ? Optional.empty() : unproven(now);
    }

    private Optional<String> unproven(Timeline now) {
        return Optional.of(
                ("its database has changed from (%s) to (%s), and after an unclean stop nothing"
                                + " proves that it has all acknowledged writes")
                        .formatted(timeline, now));
    }

    /** The responses of an uninitialized replica count for no group. */
    static boolean isInGroup(ReplicaState state) {
        return state.founding().isPresent() || state.recovery().quarantine().isPresent();
    }

    /** Whether this stored mark stays true, however many events follow the other one. */
    boolean covers(Mark later) {
        return !complete
                && nonce.equals(later.nonce)
                && timeline.equals(later.timeline)
                && tables.equals(later.tables);
    }

    Mark incomplete() {
        return new Mark(tables, timeline, nonce, event, false);
    }

    String text() {
        return String.join(
                SEPARATOR,
                tables,
                timeline.name(),
                nonce,
                Long.toString(event),
                Boolean.toString(complete));
    }

    /** Throws {@link IllegalArgumentException} unless that is the {@link #text} of a mark. */
    static Mark parse(String text) {
        String[] fields = text.split(SEPARATOR, -1);
        if (fields.length != FIELDS) throw new IllegalArgumentException(text);
        return new Mark(
                fields[0],
                new Timeline(fields[1]),
                fields[2],
                Long.parseLong(fields[3]),
                Boolean.parseBoolean(fields[4]));
    }
}
