package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.partition.PartitionMutant;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import io.ringfence.protocol.internal.simulation.SimClients.Result;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Routes the requests of a node to the leaders of any group, over the simulated network. */
final class SimRequests {
    static final long TIMEOUT_MILLIS = 2_000;
    private static final long ROUTING_MILLIS = 100;

    /** One request. Its caller gets one outcome, unless the caller's process ends. */
    private final class Call {
        private final SimNode from;
        private final int starts;
        private final Simulation group;
        private final LongFunction<Message> request;
        private final Consumer<Optional<Result>> caller;
        private boolean over;

        private Call(
                SimNode from,
                Simulation group,
                LongFunction<Message> request,
                Consumer<Optional<Result>> caller) {
            this.from = from;
            this.starts = from.starts;
            this.group = group;
            this.request = request;
            this.caller = caller;
        }

        private void route() {
            if (over) return;
            Optional<SimNode> leader = leader(group);
            if (leader.isEmpty()) cluster.table.at(from, ROUTING_MILLIS, this::route);
            else group.network().carry(from, leader.get(), () -> arrive(leader.get()));
        }

        private void arrive(SimNode n) {
            if (!n.serves() || !group.process(n).takesRequests()) {
                respond(
                        n,
                        new Result(
                                0,
                                Optional.empty(),
                                Optional.of(new Rejection.NotServing("it does not lead"))));
                return;
            }
            long number = group.world().ledger().onInvoked();
            group.world().clients().await(number, result -> respond(n, result));
            Message message = request.apply(number);
            group.world().leaders().tell(n, message);
            if (cluster.rules == PartitionMutant.UNCOMMITTED_RESPONSE && group != cluster.table) {
                respondEarly(n, number);
            }
        }

        private void respondEarly(SimNode n, long number) {
            for (LeaderAction.Accept accepted : n.pending.values()) {
                if (accepted.request() != number) continue;
                Entry entry =
                        n.leader.replication().orElseThrow().log().entry(accepted.entry().index());
                respond(n, new Result(n.applied, Optional.of(entry), Optional.empty()));
            }
        }

        private void respond(SimNode n, Result result) {
            cluster.table.network().carry(n, from, () -> complete(Optional.of(result)));
        }

        private void complete(Optional<Result> result) {
            if (over || from.starts != starts) return;
            over = true;
            caller.accept(result);
        }
    }

    private final SimPartitions cluster;
    private final SplittableRandom chance;

    SimRequests(SimPartitions cluster, SplittableRandom chance) {
        this.cluster = cluster;
        this.chance = chance;
    }

    /** While faults strike, a node may know of any leader that takes itself to be serving. */
    private Optional<SimNode> leader(Simulation group) {
        if (!group.isFaulty()) return group.leader();
        List<SimNode> serving = group.nodes().stream().filter(SimNode::serves).toList();
        return serving.isEmpty()
                ? Optional.empty()
                : Optional.of(serving.get(chance.nextInt(serving.size())));
    }

    /** The outcome is empty after a timeout, and the request may still take effect after that. */
    void call(
            SimNode from,
            Simulation group,
            LongFunction<Message> request,
            Consumer<Optional<Result>> caller) {
        Call call = new Call(from, group, request, caller);
        cluster.table.at(from, TIMEOUT_MILLIS, () -> call.complete(Optional.empty()));
        call.route();
    }

    /** A linearizable read, which gives the index of the state that it has seen. */
    void read(SimNode from, Simulation group, Consumer<Optional<Long>> caller) {
        call(from, group, Local.Read::new, result -> caller.accept(applied(result)));
    }

    void readMembers(SimNode from, Simulation group, Consumer<Optional<NamedMembers>> caller) {
        read(
                from,
                group,
                applied -> caller.accept(applied.map(group.world().ledger()::membersAfter)));
    }

    void readTable(SimNode from, Consumer<Optional<Placement>> caller) {
        read(from, cluster.table, applied -> caller.accept(applied.map(cluster::tableAfter)));
    }

    void submit(SimNode from, PlacementChange change, Consumer<Optional<Placement>> caller) {
        Payload command = cluster.command(change);
        call(
                from,
                cluster.table,
                request -> new Local.Propose(request, command),
                result -> caller.accept(applied(result).map(cluster::tableAfter)));
    }

    private static Optional<Long> applied(Optional<Result> result) {
        return result.filter(done -> done.rejection().isEmpty()).map(Result::applied);
    }
}
