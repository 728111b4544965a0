package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.LeaderDecision;
import io.ringfence.protocol.internal.leader.LeaderLines;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.values.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** Stands in for {@code LeaderActor}: runs a leader's rules, and carries out their actions. */
final class SimLeaders {
    private final SimCluster world;
    private final SimHosts hosts;
    private final SimLinks links;
    private final Ledger ledger;
    private final SimClients clients;
    private final SimTrace trace;
    private final SimGrowth plain;
    private final LeaderRules rules;
    private SimPlacement placement = SimPlacement.NOBODY;
    private long steps;

    SimLeaders(SimCluster world) {
        this.world = world;
        this.hosts = world.hosts();
        this.links = world.links();
        this.ledger = world.ledger();
        this.clients = world.clients();
        this.trace = world.trace();
        this.plain = new SimGrowth(ledger.sessions());
        this.rules = world.settings().leaderRules(world.rules().safety(), plain);
    }

    /** Without this, a leader stays until a script stops it. */
    void place(SimPlacement by) {
        placement = by;
    }

    /** How many steps the leaders have taken. */
    long steps() {
        return steps;
    }

    void start(SimNode n) {
        n.leading = true;
        reset(n);
        introduce(n);
    }

    /** Notifies the leader of the replicas in the cluster, if any of them are joiners. */
    void introduce(SimNode n) {
        if (world.nodes().size() == world.rules().roster().voters().size()) return;
        tell(n, new MembershipMessage.ReplicasPresent(new TreeSet<>(world.nodes().keySet())));
    }

    /** Stops the node's leader actor, which loses its state. */
    void stop(SimNode n) {
        end(n, "it was moved");
        n.leading = false;
    }

    /** The leader loses its state, and its requests fail for that reason. */
    void end(SimNode n, String why) {
        ledger.decisions().onLeaderEnded(n);
        clients.onLeaderEnded(n, why);
        reset(n);
    }

    void reset(SimNode n) {
        n.leader = LeaderState.blank(world.rules().roster(n), n.id, n.leader.seat().settings());
    }

    boolean isIdle(SimNode n) {
        return n.pending.isEmpty()
                && rules.isIdle(n.leader)
                && !LeaderRules.needsFlush(n.leader)
                && !LeaderRules.awaitsRead(n.leader)
                && LeaderRules.wakeAtMillis(n.leader).isEmpty();
    }

    void tell(SimNode n, Message m) {
        tell(n, List.of(m));
    }

    /** Handles the messages in one step. */
    void tell(SimNode n, List<Message> atOnce) {
        steps++;
        LeaderState before = n.leader;
        List<Message> messages = withTickIfStale(n, atOnce);
        plain.stepOf(n);
        LeaderDecision decision =
                ledger.decisions()
                        .reads()
                        .step(() -> rules.on(atPresent(n, messages), messages))
                        .orElse(null);
        if (decision == null) {
            onFailedRead(n, messages);
            return;
        }
        boolean quiet = atOnce.get(0) instanceof Local.Tick && decision.actions().isEmpty();
        if (trace.isOn() && !quiet) {
            for (Message m : atOnce) {
                trace.line("> leader at " + n + " receives " + SimTrace.describe(m));
            }
        }
        n.leader = decision.state();
        ledger.decisions().offer(n);
        ledger.onLeader(before, n.leader);
        world.growth().onLeader(n, before, messages, decision.actions());
        world.releases().onLeader(n, before, messages);
        LogLedger.onLeader(n, before);
        SimHolds.onLeader(n, before);
        ledger.decisions().effects().owners().onLeader(n, before);
        if (hosts.hasRealTime()) world.times().onLeader(n, before, messages);
        for (LeaderAction action : decision.actions()) perform(n, action);
        if (trace.isOn() && before.phase() != n.leader.phase()) {
            trace.line(LeaderLines.leader(n.leader));
        }
    }

    private List<Message> withTickIfStale(SimNode n, List<Message> input) {
        LeaderState.Clock known = n.leader.clock();
        boolean blank = known.nowMillis() == 0;
        if (blank || input.get(0) instanceof Local.Tick || !world.isStale(n, known.nowMillis())) {
            return input;
        }
        long chance = new SplittableRandom(known.chance()).nextLong();
        List<Message> messages = new ArrayList<>(input);
        messages.add(0, new Local.Tick(n.host.nowMillis, n.host.wallMillis, chance));
        return messages;
    }

    /** As in {@code LeaderActor}, the leader reads its clocks after the messages have arrived. */
    private LeaderState atPresent(SimNode n, List<Message> messages) {
        boolean blank = n.leader.clock().nowMillis() == 0;
        if (!hosts.hasRealTime() || blank || messages.get(0) instanceof Local.Tick) return n.leader;
        return LeaderRules.at(n.leader, new Moment(n.host.nowMillis, n.host.wallMillis));
    }

    /** The exception has discarded the whole step, and the leader's actor restarts. */
    private void onFailedRead(SimNode n, List<Message> messages) {
        trace.line("! the leader at " + n + " cannot read its state");
        messages.forEach(m -> clients.onDiscarded(m, "a read failed"));
        end(n, "a read failed");
        placement.onRestart(n);
    }

    private void perform(SimNode n, LeaderAction action) {
        if (trace.isOn()) trace.line("  " + LeaderLines.action(action));
        if (action instanceof LeaderAction.Send a) {
            links.send(new Packet(n.id, a.to(), false, a.message()));
        } else if (action instanceof LeaderAction.Publish a) {
            if (a.state() instanceof ServingState.Serving s) ledger.onServing(n.leader, s.epoch());
        } else if (action instanceof LeaderAction.Accept a) {
            clients.onAccepted(n, a);
        } else if (action instanceof LeaderAction.Reject a) {
            clients.onRejected(a);
            ledger.onOutcome(a.request(), "rejected");
        } else if (action instanceof LeaderAction.AllowRead a) {
            world.times().onQuery(n, a);
            n.reads.add(new SimNode.WaitingRead(a.request(), a.at()));
            clients.answerReads(n);
        } else if (action instanceof LeaderAction.RespondMembers a) {
            clients.onMembers(a);
        } else if (action instanceof LeaderAction.RespondUnknown a) {
            ledger.onOutcome(a.request(), "unknown: " + a.reason());
        } else if (action instanceof LeaderAction.Abandon a) {
            clients.onAbandon(n, a);
        } else if (action instanceof LeaderAction.TakeState a) {
            ledger.decisions().want(n, a.fence());
        } else if (action instanceof LeaderAction.HandOver) {
            placement.onHandOver(n);
        } else if (action instanceof LeaderAction.End) {
            placement.onEnd(n);
        }
    }
}
