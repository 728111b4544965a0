package io.ringfence.protocol.partition;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.LeaderSettings;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.leader.Candidacy;
import io.ringfence.protocol.leader.Candidates;
import io.ringfence.protocol.leader.LeaderAction;
import io.ringfence.protocol.leader.LeaderDecision;
import io.ringfence.protocol.leader.LeaderRules;
import io.ringfence.protocol.leader.LeaderState;
import io.ringfence.protocol.leader.ManagerAction;
import io.ringfence.protocol.leader.ManagerMessage;
import io.ringfence.protocol.leader.ManagerRules;
import io.ringfence.protocol.leader.ManagerState;
import io.ringfence.protocol.leader.ManagerView;
import io.ringfence.protocol.leader.Successors;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.SnapshotSkipping;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.MachineMessage;
import io.ringfence.protocol.message.MembershipMessage;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.Response;
import io.ringfence.protocol.replica.ReplicaState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** The leader's manager beside a {@link SimReplica}, and the leader while there is one. */
final class SimLeadership {
    private static final Candidacy.Times TIMES = new Candidacy.Times(1_200, 200, 600, 100);
    private static final LeaderSettings SETTINGS =
            new LeaderSettings(600, 1_500, 300, 400, 100, 16, 4_096, 2, 64, 65_536, 1_024, 60_000);
    private static final LeaderRules RULES =
            LeaderRules.of(
                    SimReplica.SNAPSHOTS,
                    SnapshotSkipping.NONE,
                    SimReplica.TIMES,
                    Optional.empty());

    /** The reply of a command, or the members for a read; null for the other. */
    record Result(Payload reply, NamedMembers members) {}

    private final SimReplica replica;
    private final SimWorld world;
    private final ReplicaId here;
    private final ManagerRules managerRules;
    private final Map<Long, Consumer<Result>> requests = new HashMap<>();
    private final Map<EntryId, Long> accepted = new HashMap<>();
    private final SortedMap<Long, Index> reads = new TreeMap<>();
    private ManagerState manager = ManagerState.INITIAL;
    private Candidates candidates = Candidates.NONE;
    private Optional<LeaderId> follows = Optional.empty();
    private Optional<EntryId> wanted = Optional.empty();
    private SortedSet<ReplicaId> present;
    private int checks;

    /** Null while no leader runs here. */
    private LeaderState leader;

    SimLeadership(SimReplica replica) {
        this.replica = replica;
        this.world = replica.host.world;
        this.here = replica.disk.state.replica();
        this.managerRules = new ManagerRules(here, TIMES, SimHost.TICK_MILLIS, false);
        this.present = peers();
    }

    /** As {@code GroupNodes} finds them: the reachable members, and the nodes of the row. */
    private SortedSet<ReplicaId> peers() {
        NavigableSet<ReplicaId> peers = new TreeSet<>();
        if (replica.disk.state.founding().isPresent()) peers.addAll(replica.latestMembers().all());
        for (Row row : replica.host.row(replica.partition).stream().toList()) {
            Stream.concat(row.nodes().stream(), row.move().map(Row.Move::to).stream())
                    .map(ReplicaId::of)
                    .forEach(peers::add);
        }
        peers.removeIf(peer -> !replica.host.up.contains(peer.name()));
        peers.add(here);
        return peers;
    }

    void decide(ManagerMessage message) {
        ReplicaState state = replica.disk.state;
        ManagerView view =
                new ManagerView(
                        world.nowMillis,
                        world.chance.nextLong(),
                        Optional.of(
                                new ManagerView.Replica(state, replica.volatileState, candidates)),
                        state.voters(replica.roster),
                        present,
                        present,
                        true);
        ManagerRules.ManagerDecision decision = managerRules.on(manager, view, message);
        manager = decision.state();
        for (ManagerAction action : decision.actions()) {
            if (action instanceof ManagerAction.StartLeader a) start(a.resigned());
            else if (action instanceof ManagerAction.StopLeader) {
                replica.later(0, () -> stop(Optional.empty()));
            } else if (action instanceof ManagerAction.ReportLost a) {
                replica.later(
                        0,
                        () ->
                                replica.on(
                                        replica.host,
                                        new MembershipMessage.LeaderNodeLost(a.replica())));
            } else checkIn(((ManagerAction.CheckIn) action).delayMillis());
        }
    }

    private void checkIn(long millis) {
        int number = ++checks;
        replica.later(
                millis,
                () -> {
                    if (number == checks) decide(new ManagerMessage.Check());
                });
    }

    private void start(Optional<LeaderId> resigned) {
        leader = LeaderState.blank(replica.roster, here, SETTINGS);
        on(new MembershipMessage.ReplicasPresent(present));
        resigned.ifPresent(by -> on(new MembershipMessage.LeaderResigned(by)));
    }

    /** Requests that have no outcome yet run into their timeouts. */
    void stop(Optional<ReplicaId> successor) {
        if (leader == null) return;
        ManagerMessage takeOver = new ManagerMessage.TakeOver(leader.id());
        leader = null;
        forget();
        successor.ifPresent(to -> replica.send(to, other -> other.leadership.decide(takeOver)));
        decide(new ManagerMessage.LocalLeaderStopped());
    }

    private void forget() {
        wanted = Optional.empty();
        requests.clear();
        accepted.clear();
        reads.clear();
    }

    void yieldTo(ReplicaId to) {
        if (Successors.obstacle(leader, to).isPresent() || !Successors.isCaughtUp(leader, to)) {
            return;
        }
        world.count("leaders moved");
        stop(Optional.of(to));
    }

    /** The first entry of the epoch, while the leader serves. */
    Optional<EntryId> fence() {
        return leader != null && leader.phase() == LeaderPhase.SERVING
                ? leader.fence()
                : Optional.empty();
    }

    void tick(Local.Tick tick) {
        SortedSet<ReplicaId> before = present;
        present = peers();
        if (!before.equals(present)) on(new MembershipMessage.ReplicasPresent(present));
        if (!before.containsAll(present)) decide(new ManagerMessage.NodeJoined());
        for (ReplicaId each : before) {
            if (!present.contains(each) && !world.hosts.get(each.name()).running) {
                decide(new ManagerMessage.NodeLost(each));
            }
        }
        on(tick);
    }

    void onReplied(Response response) {
        candidates = candidates.after(response, true, world.nowMillis, TIMES.election());
    }

    void afterReplica() {
        Optional<LeaderId> before = follows;
        follows = replica.volatileState.leader();
        if (follows.isPresent() && !follows.equals(before)) {
            boolean outdated = leader != null && leader.isAheadOf(replica.volatileState.term());
            decide(
                    new ManagerMessage.LeaderDiscovered(
                            follows.get(),
                            follows.get().replica().equals(here) && leader != null,
                            outdated));
        }
        serveWaiting();
    }

    private void serveWaiting() {
        if (wanted.filter(fence -> fence.index().value() <= replica.applied).isPresent()) {
            wanted = Optional.empty();
            on(
                    new MachineMessage.StateTaken(
                            replica.book.idAt(replica.applied), replica.book.at(replica.applied)));
        }
        for (long read : List.copyOf(reads.keySet())) {
            if (reads.get(read).value() > replica.applied) continue;
            reads.remove(read);
            respond(read, new Result(null, replica.members(replica.applied)));
        }
    }

    /** A request that fails gets no response. */
    void request(LongFunction<Message> request, Consumer<Result> response) {
        if (fence().isEmpty()) return;
        long number = world.unique();
        requests.put(number, response);
        on(request.apply(number));
    }

    private void respond(long request, Result result) {
        Optional.ofNullable(requests.remove(request))
                .ifPresent(response -> response.accept(result));
    }

    void onApplied(Entry entry) {
        Long request = accepted.remove(entry.id());
        if (request != null) respond(request, entry);
    }

    private void respond(long request, Entry entry) {
        respond(
                request,
                new Result(
                        entry.content() instanceof Content.Decided c ? c.reply() : Payload.EMPTY,
                        null));
    }

    void on(Message message) {
        if (leader == null) return;
        if (candidates.end(leader, message).isPresent()) {
            stop(Optional.empty());
            return;
        }
        LeaderDecision decision = RULES.on(leader, message);
        leader = decision.state();
        decision.actions().forEach(this::perform);
        serveWaiting();
    }

    private void perform(LeaderAction action) {
        if (action instanceof LeaderAction.Send a) {
            replica.send(a.to(), other -> other.on(replica.host, a.message()));
        } else if (action instanceof LeaderAction.Accept a) {
            accepted.put(a.entry(), a.request());
            if (world.rules.respondsBeforeCommit()) {
                respond(
                        a.request(),
                        leader.replication().orElseThrow().log().entry(a.entry().index()));
            }
        } else if (action instanceof LeaderAction.Reject a) {
            if (a.rejection() instanceof Rejection.Overloaded) world.count("overloaded");
            requests.remove(a.request());
        } else if (action instanceof LeaderAction.AllowRead a) {
            reads.put(a.request(), a.at());
        } else if (action instanceof LeaderAction.RespondMembers a) {
            respond(a.request(), new Result(null, new NamedMembers(a.members(), a.at())));
        } else if (action instanceof LeaderAction.Abandon) {
            forget();
        } else if (action instanceof LeaderAction.TakeState a) {
            wanted = Optional.of(a.fence());
        } else if (action instanceof LeaderAction.HandOver || action instanceof LeaderAction.End) {
            replica.later(0, () -> stop(Optional.empty()));
        }
    }
}
