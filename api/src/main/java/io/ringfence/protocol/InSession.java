package io.ringfence.protocol;

/**
 * Identifies a command of a session. A command that is sent again has the same number, and is
 * applied once.
 *
 * @param session the id of the entry that opened it
 * @param sequence the client's own number for the command, from 1 on
 * @param acknowledgedBelow the client needs the answer to no command below this number any more,
 *     and sends none again; 1 when it has none yet
 */
public record InSession(EntryId session, long sequence, long acknowledgedBelow) {
    public InSession {
        if (session.equals(EntryId.ZERO)) {
            throw new IllegalArgumentException("no entry opened the session " + session);
        }
        if (sequence < 1 || sequence == Long.MAX_VALUE) {
            throw new IllegalArgumentException("commands of a session are numbered from 1 on");
        }
        if (acknowledgedBelow < 1 || acknowledgedBelow > sequence) {
            throw new IllegalArgumentException(
                    "command " + sequence + " acknowledges those below " + acknowledgedBelow);
        }
    }

    @Override
    public String toString() {
        return session + "#" + sequence;
    }
}
