package io.ringfence.protocol.internal.search;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.Election;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.LeaderDecision;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Follower;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.LeaderSettings;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The real rules, as functions of numbered states and messages. The rules are deterministic, so
 * each step of a process is computed once, however many states of the search contain it.
 */
final class Steps {
    /** The number of a node's leader while it has none. */
    static final int NO_LEADER = -1;

    /** A leader's timers for heartbeats and retransmissions all expire after this long. */
    static final long TICK_MILLIS = 10;

    /** The outcome of one message: the next state of the process, and what the process did. */
    static final class Step {
        final int state;
        final int[] sent;
        final boolean droppedLog;
        private final List<UnaryOperator<Facts>> observed;
        private final Map<Integer, Integer> factsAfter = new HashMap<>();

        private Step(
                int state, int[] sent, List<UnaryOperator<Facts>> observed, boolean droppedLog) {
            this.state = state;
            this.sent = sent;
            this.observed = observed;
            this.droppedLog = droppedLog;
        }
    }

    private record Input(int state, int packet) {
        @Override
        public int hashCode() {
            return 1_000_003 * state + packet;
        }
    }

    final Table<Node> nodes = new Table<>();
    final Table<LeaderState> leaders = new Table<>();
    final Table<Packet> packets = new Table<>();
    final Table<Facts> facts = new Table<>();
    final Scenario scenario;

    private final Map<Input, Step> ofNodes = new HashMap<>();
    private final Map<Input, Step> ofLeaders = new HashMap<>();
    private final SafetyRules safety;
    private final LeaderRules leaderRules;

    Steps(Scenario scenario, SafetyRules safety) {
        this.scenario = scenario;
        this.safety = safety;
        this.leaderRules = new LeaderRules(safety, scenario.snapshots, scenario.leaseMillis);
    }

    /** Only ticks resend messages. No leader loses its quorum, or gives up an election, by time. */
    LeaderState newLeader(ReplicaId on) {
        int batch = scenario.batchEntries;
        long tick = TICK_MILLIS;
        LeaderSettings settings =
                new LeaderSettings(2_000, 2_000, tick, tick, tick, batch, 9_000, 2, 99, 90_000, 99);
        return LeaderState.blank(scenario.roster(on), on, settings);
    }

    Step ofNode(int node, int packet) {
        return ofNodes.computeIfAbsent(
                new Input(node, packet), unused -> step(nodes.get(node), packets.get(packet)));
    }

    Step ofLeader(int leader, int packet) {
        return ofLeaders.computeIfAbsent(
                new Input(leader, packet),
                unused -> step(leaders.get(leader), packets.get(packet).message()));
    }

    int factsAfter(int before, Step step) {
        if (step.observed.isEmpty()) return before;
        return step.factsAfter.computeIfAbsent(
                before,
                unused -> {
                    Facts after = facts.get(before);
                    for (UnaryOperator<Facts> each : step.observed) after = each.apply(after);
                    return facts.number(after);
                });
    }

    /** With an election timeout of zero, no replica refuses a pre-vote for a live leader. */
    private Step step(Node node, Packet packet) {
        Follower.Times times = new Follower.Times(0, scenario.leaseMillis);
        ReplicaRules rules =
                new ReplicaRules(safety, scenario.roster(packet.to()), times, scenario.snapshots);
        NodeStep step = new NodeStep(rules, scenario.snapshots, node);
        int after = nodes.number(step.on(packet.message()));
        return new Step(after, numbers(step.sent), step.observed, step.droppedLog);
    }

    private Step step(LeaderState before, Message message) {
        LeaderDecision decision = leaderRules.on(before, message);
        LeaderState after = decision.state();
        if (after.term().value() > scenario.termMax) {
            return new Step(NO_LEADER, new int[0], List.of(), false);
        }
        List<Packet> sent = new ArrayList<>();
        for (LeaderAction action : decision.actions()) {
            if (action instanceof LeaderAction.Send a && World.REPLICAS.contains(a.to())) {
                sent.add(new Packet(after.seat().localReplica(), a.to(), a.message()));
            }
            // The number of a read is the number of entries that were committed when it started.
            if (action instanceof LeaderAction.AllowRead a) {
                Broken.unless(
                        a.at().value() >= a.request(),
                        "a read sees all entries that were committed before it",
                        after.id() + " reads at " + a.at(),
                        a.request() + " were committed");
            }
        }
        boolean ended = after.phase() == LeaderPhase.WAITING && message instanceof Response;
        int number = ended ? NO_LEADER : leaders.number(identity(after), after);
        return new Step(number, numbers(sent), observe(before, after), false);
    }

    private static List<UnaryOperator<Facts>> observe(LeaderState before, LeaderState after) {
        List<UnaryOperator<Facts>> observed = new ArrayList<>();
        Replication r = after.replication().orElse(null);
        if (r == null) return observed;
        if (before.replication().isEmpty()) {
            Facts.Elected leader =
                    new Facts.Elected(r.founding(), after.term(), after.id(), r.log());
            observed.add(facts -> facts.elected(leader));
        }
        Index known = before.replication().map(Replication::commitIndex).orElse(Index.ZERO);
        Index from = known.max(r.log().base().index()).next();
        for (Entry entry : r.log().range(from, r.commitIndex())) {
            observed.add(facts -> facts.committed(r.founding(), after.term(), entry));
        }
        return observed;
    }

    /** All fields, except a counter for the metrics, and an election that is over. */
    private static List<Object> identity(LeaderState leader) {
        List<Object> fields = new ArrayList<>();
        for (RecordComponent field : LeaderState.class.getRecordComponents()) {
            boolean over = field.getType() == Election.class && leader.phase().replicates();
            if (over || field.getName().equals("lateAnswers")) continue;
            try {
                fields.add(field.getAccessor().invoke(leader));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("a record's accessors are public", e);
            }
        }
        return fields;
    }

    private int[] numbers(List<Packet> sent) {
        return sent.stream().mapToInt(packets::number).toArray();
    }
}
