package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.message.MessageLines;
import java.util.Locale;

/** Formats a leader's state and actions as single lines, like {@link Describe}. */
public final class LeaderLines {
    private LeaderLines() {}

    public static String leader(LeaderState s) {
        String tail =
                s.replication()
                        .map(r -> " last=" + r.log().lastId() + " commit=" + r.commitIndex())
                        .orElse("");
        return s.id()
                + " phase="
                + s.phase().name().toLowerCase(Locale.ROOT)
                + " term="
                + s.term()
                + tail;
    }

    public static String action(LeaderAction action) {
        if (action instanceof LeaderAction.Send a) {
            return "send " + a.to() + ": " + MessageLines.message(a.message());
        }
        if (action instanceof LeaderAction.Publish a) {
            return "publish " + Describe.serving(a.state());
        }
        if (action instanceof LeaderAction.Accept a) {
            return "accept #" + a.request() + " as " + a.entry();
        }
        if (action instanceof LeaderAction.Reject a) {
            return "reject #" + a.request() + ": " + Describe.rejection(a.rejection());
        }
        if (action instanceof LeaderAction.AllowRead a) {
            return "answer read #" + a.request() + " at " + a.at();
        }
        if (action instanceof LeaderAction.RespondMembers a) {
            return "answer #"
                    + a.request()
                    + ": "
                    + Describe.members(a.members())
                    + " at "
                    + a.at();
        }
        if (action instanceof LeaderAction.RespondUnknown a) {
            return "answer #" + a.request() + " unknown: " + a.reason();
        }
        if (action instanceof LeaderAction.Abandon a) {
            return "abandon: unsent from " + a.unsentFrom() + ": " + a.reason();
        }
        if (action instanceof LeaderAction.HandOver a) return "hand over: " + a.reason();
        if (action instanceof LeaderAction.End a) return "end: " + a.reason();
        if (action instanceof LeaderAction.TakeState a) return "take state after " + a.fence();
        if (action instanceof LeaderAction.Report a) return "report: " + a.message();
        throw new AssertionError("no line for " + action);
    }
}
