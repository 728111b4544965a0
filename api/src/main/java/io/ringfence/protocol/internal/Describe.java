package io.ringfence.protocol.internal;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import java.util.Collection;
import java.util.Optional;

/**
 * One line of text for each value of the protocol. Scripts, simulator, logs and failures all use
 * it, so a line of a log can be pasted into a script.
 */
public final class Describe {
    private Describe() {}

    public static String serving(ServingState state) {
        if (state instanceof ServingState.NotServing s) return "NotServing(" + s.reason() + ")";
        if (state instanceof ServingState.Serving s) return "Serving epoch=" + s.epoch();
        if (state instanceof ServingState.Poisoned s) return "Poisoned(" + s.cause() + ")";
        throw new AssertionError("no line for " + state);
    }

    public static String rejection(Rejection rejection) {
        if (rejection instanceof Rejection.NotServing r) return "NotServing(" + r.reason() + ")";
        if (rejection.full()) return "Full(" + rejection.reason() + ")";
        if (rejection instanceof Rejection.Overloaded r) {
            return "Overloaded(retry after " + r.retryAfterMillis() + " ms)";
        }
        if (rejection instanceof Rejection.TooLarge r) {
            return "TooLarge(" + r.bytes() + " bytes, at most " + r.bytesMax() + ")";
        }
        if (rejection instanceof Rejection.Failed r) return "Failed(" + r.message() + ")";
        if (rejection instanceof Rejection.SessionExpired r) {
            return "SessionExpired(" + r.session() + ")";
        }
        if (rejection instanceof Rejection.SessionsFull r) {
            return "SessionsFull(" + r.reason() + ")";
        }
        if (rejection instanceof Rejection.ChangesGone r) return "ChangesGone(" + r.first() + ")";
        if (rejection instanceof Rejection.BadRequest r) return "BadRequest(" + r.reason() + ")";
        throw new AssertionError("no line for " + rejection);
    }

    public static String founding(Founding f) {
        return f.group() + "@" + f.term() + (f.isAnew() ? " from=" + f.origin() : "");
    }

    public static String founding(Optional<Founding> f) {
        return f.map(Describe::founding).orElse("none");
    }

    /** {@code r1,r2,r4 before=r1,r2,r3 learners=r5}: the incarnations are left out. */
    public static String members(Members m) {
        StringBuilder text = new StringBuilder(names(m.voters().keySet()));
        if (m.areChanging()) text.append(" before=").append(names(m.before().keySet()));
        if (m.learners().isEmpty()) return text.toString();
        text.append(" learners=");
        m.learners()
                .forEach(
                        (learner, aim) -> {
                            if (text.charAt(text.length() - 1) != '=') text.append(',');
                            text.append(learner).append(aim(aim));
                        });
        return text.toString();
    }

    /** In the syntax of the command line: {@code replace r2 with r4}. */
    public static String change(MemberChange change) {
        if (change instanceof MemberChange.Add c) return "add " + names(c.replicas());
        if (change instanceof MemberChange.Promote c) return "promote " + names(c.replicas());
        if (change instanceof MemberChange.Remove c) return "remove " + names(c.replicas());
        if (change instanceof MemberChange.Demote c) return "demote " + c.voter();
        if (change instanceof MemberChange.Replace c) {
            return "replace " + c.voter() + " with " + c.with();
        }
        throw new AssertionError("no line for " + change);
    }

    private static String aim(Members.Aim aim) {
        if (!aim.votes()) return "";
        return aim.inPlaceOf().map(voter -> "(replaces " + voter + ")").orElse("(to vote)");
    }

    private static String names(Collection<ReplicaId> replicas) {
        return String.join(",", replicas.stream().map(ReplicaId::name).toList());
    }

    /** The position, the digest of the entries, and the digest of the state. */
    public static String applied(Fingerprint f) {
        String state = f.state().isPresent() ? "/" + f.state() : "";
        return f.at() + "#" + f.chain() + state;
    }
}
