package io.ringfence.internal;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import io.ringfence.persistence.codec.MessageCodec;
import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.LeaderSettings;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import io.ringfence.protocol.leader.LeaderAction;
import io.ringfence.protocol.leader.LeaderDecision;
import io.ringfence.protocol.leader.LeaderRules;
import io.ringfence.protocol.leader.LeaderState;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.replica.Action;
import io.ringfence.protocol.replica.Decision;
import io.ringfence.protocol.replica.Event;
import io.ringfence.protocol.replica.ReplicaRules;
import io.ringfence.protocol.replica.ReplicaState;
import io.ringfence.protocol.replica.VolatileState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import scala.concurrent.ExecutionContextExecutor;

/**
 * Plays an election and some commits in memory, soon after a node's start. The JVM then has loaded
 * and compiled the code that runs at a takeover, so the first failover does not pay for it. Nothing
 * is written or sent.
 */
final class LeaderWarmup {
    private static final Roster ROSTER = Roster.of("rehearsal", "r1", "r2", "r3");
    private static final ReplicaId LOCAL_REPLICA = ReplicaId.of("r1");

    /** How long a start keeps the node busy. */
    private static final Duration CALM = Duration.ofSeconds(10);

    private static final int TIMES = 3;
    private static final AtomicBoolean PLAYED = new AtomicBoolean();

    private static final int COMMANDS = 20;
    private static final int TICKS_MAX = 1_000;

    private final LeaderRules rules = LeaderRules.standard();
    private final ReplicaRules follower;
    private final long tickMillis;
    private final Map<ReplicaId, ReplicaState> states = new TreeMap<>();
    private final Map<ReplicaId, VolatileState> volatileStates = new TreeMap<>();
    private final Queue<Runnable> onItsWay = new ArrayDeque<>();
    private LeaderState leader;

    private LeaderWarmup(LeaderSettings settings) {
        this.follower = ReplicaRules.of(ROSTER, settings.electionTimeoutMillis());
        this.tickMillis = settings.heartbeatMillis();
        this.leader = LeaderState.blank(ROSTER, LOCAL_REPLICA, settings);
        for (ReplicaId replica : ROSTER.voters()) {
            states.put(replica, ReplicaState.blank(replica));
            volatileStates.put(replica, VolatileState.NONE);
            carryOut(replica, new Message.Start(replica.name()));
        }
    }

    /** Has it played, once in the life of a JVM. Returns at once. */
    static void later(ActorSystem<?> system, LeaderSettings settings) {
        if (PLAYED.getAndSet(true)) return;
        ExecutionContextExecutor idle = system.dispatchers().lookup(DispatcherSelector.blocking());
        system.scheduler().scheduleOnce(CALM, () -> run(settings, TIMES), idle);
    }

    /**
     * Plays it that often, on the calling thread: for up to a second the first time.
     *
     * @return how many entries were committed in each
     */
    static long run(LeaderSettings settings, int times) {
        long committed = 0;
        for (int i = 0; i < times; i++) committed = new LeaderWarmup(settings).play();
        return committed;
    }

    private long play() {
        long now = 0;
        for (int i = 0; i < TICKS_MAX && leader.phase() != LeaderPhase.SERVING; i++) {
            now += tickMillis;
            say(new Message.Tick(now, now, i));
        }
        for (int i = 1; i <= COMMANDS; i++) {
            say(new Message.Propose(i, Payload.utf8("command " + i)));
            say(new Message.Read(COMMANDS + i));
        }
        say(new Message.Tick(now + tickMillis, now + tickMillis, 0));
        return volatileStates.get(LOCAL_REPLICA).commitIndex().value();
    }

    /** Gives the message to the leader, and then delivers everything that follows from it. */
    private void say(Message message) {
        decide(message);
        while (!onItsWay.isEmpty()) onItsWay.remove().run();
    }

    private void decide(Message message) {
        LeaderDecision decision = rules.on(leader, message);
        leader = decision.state();
        for (LeaderAction action : decision.actions()) {
            if (action instanceof LeaderAction.Send send) {
                onItsWay.add(() -> carryOut(send.to(), sent(send.message())));
            }
        }
    }

    private void carryOut(ReplicaId replica, Message message) {
        ReplicaState state = states.get(replica);
        Decision decision = follower.on(state, volatileStates.get(replica), message);
        for (Event event : decision.events()) state = state.apply(event);
        states.put(replica, state);
        for (Action action : decision.actions()) {
            if (action instanceof Action.Keep keep)
                volatileStates.put(replica, keep.volatileState());
            if (action instanceof Action.Reply reply)
                onItsWay.add(() -> decide(sent(reply.answer())));
        }
    }

    /** As another node receives it: equal, and not the same. */
    private static Message sent(Message message) {
        return MessageCodec.decode(MessageCodec.encode(message));
    }
}
