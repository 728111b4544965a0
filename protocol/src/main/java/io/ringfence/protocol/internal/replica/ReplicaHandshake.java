package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.message.Message.OpenStream;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Opens a stream: checks the leader and the group, and reports where the log ends. */
final class ReplicaHandshake {
    private final SafetyRules rules;
    private final ReplicaSnapshots snapshots;
    private final Program program;

    ReplicaHandshake(SafetyRules rules, ReplicaSnapshots snapshots, Program program) {
        this.rules = rules;
        this.snapshots = snapshots;
        this.program = program;
    }

    ReplicaDecision on(ReplicaState s, VolatileState volatileState, OpenStream m) {
        boolean sameTerm = volatileState.term().equals(m.term());
        if (sameTerm && volatileState.leader().isPresent()) {
            if (!volatileState.leader().get().equals(m.leader())) {
                return rejectSecondLeader(s, volatileState, m);
            }
            // A late copy of an older handshake must not close the stream that followed it.
            if (m.stream().compareTo(volatileState.stream()) < 0) return ReplicaDecision.NOTHING;
        }
        if (belongsToAnotherGroup(s, m.founding())) {
            return ReplicaRules.reject(
                    s, m.leader(), Boundary.HANDSHAKE, otherGroup(s, m.founding()));
        }
        if (s.recovery().keeps() || rules.staysOut(volatileState.verdicts())) {
            String reason = s.recovery().quarantine().orElseThrow();
            return ReplicaRules.reject(s, m.leader(), Boundary.HANDSHAKE, reason);
        }
        List<Event> events = admission(s, m);
        boolean rebuilds = !events.isEmpty() && !(events.get(0) instanceof Event.Joined);
        if (rebuilds && !rules.mayDrop(s, m)) {
            String kept =
                    "a recovering replica keeps its log until a quorum of others is known to be"
                            + " sound";
            return ReplicaRules.reject(s, m.leader(), Boundary.HANDSHAKE, kept);
        }
        ReplicaState after = ReplicaRules.fold(s, events);
        Index known =
                events.isEmpty() ? s.commitIndex().max(volatileState.commitIndex()) : Index.ZERO;
        List<Action> actions = new ArrayList<>();
        if (!events.isEmpty()) actions.add(new Action.Reset());
        VolatileState opened = volatileState.opened(m.leader(), m.term(), m.stream(), known);
        actions.add(new Action.Keep(opened));
        if (after.snapshot().isEmpty() && s.snapshot().isPresent()) {
            actions.add(snapshots.drop(after, opened, s.snapshot().get().index()));
        }
        actions.add(
                new Action.Reply(
                        new Response.StreamOpened(
                                after.standing(),
                                after.term(),
                                m.leader(),
                                m.stream(),
                                after.log().lastId(),
                                known,
                                program)));
        return new ReplicaDecision(events, actions);
    }

    /** One vote per term and overlapping quorums should make a second leader impossible. */
    private static ReplicaDecision rejectSecondLeader(
            ReplicaState s, VolatileState volatileState, OpenStream m) {
        String sentence =
                "two leaders send messages in epoch "
                        + m.term()
                        + ": "
                        + volatileState.leader().get()
                        + " and "
                        + m.leader();
        ReplicaDecision refused = ReplicaRules.reject(s, m.leader(), Boundary.HANDSHAKE, sentence);
        List<Action> actions = new ArrayList<>(refused.actions());
        actions.add(new Action.ReportCritical(sentence));
        return new ReplicaDecision(List.of(), actions);
    }

    /**
     * A log with entries belongs to its group for ever, so only an empty replica can change groups.
     * The log of a recovery source is never dropped either.
     */
    private static boolean belongsToAnotherGroup(ReplicaState s, Founding theirs) {
        if (s.isRecoverySource()) return true;
        return s.standing().isVoter() && !s.log().isEmpty() && !s.founding().get().equals(theirs);
    }

    private static String otherGroup(ReplicaState s, Founding theirs) {
        String names = "two groups of one name: " + s.replica();
        if (s.isRecoverySource()) {
            return names + " is a recovery source, and the leader belongs to " + theirs.group();
        }
        return names
                + " is of "
                + s.founding().orElseThrow().group()
                + ", the leader of "
                + theirs.group()
                + "; if nothing in that replica is wanted, stop its node, and run "
                + GroupRecovery.emptyCommand(theirs.group().name(), s.replica());
    }

    /**
     * The events that admit the replica to the leader's group. A replica with an empty log, whose
     * current incarnation the bootstrap names, has lost nothing: it accepts the bootstrap late, and
     * needs no rebuild. A replica whose id no voter has joins. Any other replica that is not a
     * voter of that group drops its log once, and receives the leader's. That includes one whose
     * provisional bootstrap was superseded while it was down.
     */
    private List<Event> admission(ReplicaState s, OpenStream m) {
        boolean sameGroup = s.founding().equals(Optional.of(m.founding()));
        if (s.standing().isVoter() && sameGroup) return List.of();
        boolean named =
                s.incarnation().isPresent()
                        && m.founding().names(s.replica(), s.incarnation().get());
        if (named && s.log().isEmpty() && !s.standing().isRecovering()) {
            return List.of(new Event.GroupFounded(m.founding()));
        }
        Optional<EntryId> since = rules.joins(s, m);
        if (since.isPresent()) return List.of(new Event.Joined(m.founding(), since.get()));
        // An interrupted rebuild resumes.
        if (s.standing().isRecovering() && s.recovery().started() && sameGroup) return List.of();
        return List.of(new Event.RebuildStarted(m.founding()));
    }
}
