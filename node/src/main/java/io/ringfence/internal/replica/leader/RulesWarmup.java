package io.ringfence.internal.replica.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.LeaderDecision;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.LeaderSettings;
import io.ringfence.protocol.internal.values.Roster;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;

/** Runs the rules through a failover of three replicas in memory, for {@link LeaderWarmup}. */
final class RulesWarmup {
    private static final Roster ROSTER = Roster.of("warm-up", "r1", "r2", "r3");
    private static final int COMMANDS = 20;
    private static final int TICKS_MAX = 1_000;

    private final LeaderRules rules = LeaderRules.standard();
    private final LeaderSettings settings;
    private final Map<ReplicaId, MemoryReplica> replicas = new TreeMap<>();
    private final Queue<Message> inbox = new ArrayDeque<>();
    private LeaderState leader;

    private RulesWarmup(LeaderSettings settings) {
        this.settings = settings;
        for (ReplicaId id : ROSTER.voters()) {
            replicas.put(id, new MemoryReplica(ROSTER, id, settings.electionTimeoutMillis()));
        }
    }

    /** Returns the last entry that the second leader replicated. */
    static EntryId run(LeaderSettings settings) {
        return new RulesWarmup(settings).failOver(ReplicaId.of("r1"), ReplicaId.of("r2"));
    }

    private EntryId failOver(ReplicaId lost, ReplicaId next) {
        lead(lost);
        replicas.remove(lost);
        replicas.values().forEach(each -> each.on(new MembershipMessage.LeaderNodeLost(lost)));
        lead(next);
        return replicas.get(next).log().lastId();
    }

    private void lead(ReplicaId at) {
        leader = LeaderState.blank(ROSTER, at, settings);
        long now = 0;
        for (int i = 0; i < TICKS_MAX && leader.phase() != LeaderPhase.SERVING; i++) {
            now += settings.heartbeatMillis();
            deliver(new Local.Tick(now, now, i));
        }
        for (int i = 1; i <= COMMANDS; i++) {
            deliver(new Local.Propose(i, Payload.utf8("command " + i)));
            deliver(new Local.Read(COMMANDS + i));
        }
        now += settings.heartbeatMillis();
        deliver(new Local.Tick(now, now, 0));
    }

    /** Passes the message to the leader, followed by all responses that it causes. */
    private void deliver(Message message) {
        inbox.add(message);
        while (!inbox.isEmpty()) decide(inbox.remove());
    }

    private void decide(Message message) {
        LeaderDecision decision = rules.on(leader, message);
        leader = decision.state();
        for (LeaderAction action : decision.actions()) {
            if (action instanceof LeaderAction.Send send && replicas.containsKey(send.to())) {
                inbox.addAll(replicas.get(send.to()).deliver(send.message()));
            }
        }
    }
}
