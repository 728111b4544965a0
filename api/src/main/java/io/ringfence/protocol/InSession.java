package io.ringfence.protocol;

/**
 * Identifies a command of a session. A command that is sent again has the same number, and is
 * applied once.
 *
 * @param session the id of the entry that opened the session
 * @param sequence the client's own number for the command, starting at 1
 * @param acknowledgedBelow the client no longer needs the replies to commands below this number,
 *     and will not resend them; 1 at first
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
