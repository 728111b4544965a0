package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.partition.Channel;
import io.ringfence.protocol.internal.partition.Courier;
import io.ringfence.protocol.internal.partition.CourierPort;
import io.ringfence.protocol.internal.partition.PartitionMutant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Runs the real {@link Courier} for one epoch of a simulated partition's leader. */
final class SimCourier implements CourierPort {
    private static final String GAP = "only a recovery leaves a gap";
    private static final long ACCEPTANCE_MILLIS = 1_500;

    private final SimPartitions cluster;
    private final int partition;
    private final Simulation group;
    private final SimNode node;
    private final SimNode replica;
    private final Term epoch;
    private final Courier courier;

    /** When the operator accepts each gap. */
    private final Map<Integer, Long> acceptedAtMillis = new HashMap<>();

    private PendingEffects seen = PendingEffects.NONE;
    private long dueMillis;

    private SimCourier(SimPartitions cluster, int partition, SimNode node) {
        this.cluster = cluster;
        this.partition = partition;
        this.group = cluster.partitions().get(partition);
        this.node = node;
        this.replica = group.beside(node);
        this.epoch = replica.leader.term();
        this.courier = new Courier(partition, epoch, this);
    }

    /** Runs a courier in each epoch that the node's replica leads, until the replica stops. */
    static void start(SimPartitions cluster, int partition, SimNode node) {
        Simulation group = cluster.partitions().get(partition);
        SimNode replica = group.beside(node);
        if (hasApplied(replica)) {
            new SimCourier(cluster, partition, node).run(() -> start(cluster, partition, node));
        } else {
            group.at(replica, 5 * group.tickMillis(), () -> start(cluster, partition, node));
        }
    }

    private static boolean hasApplied(SimNode leader) {
        return leader.serves()
                && leader.applied >= leader.leader.fence().orElseThrow().index().value();
    }

    private boolean isActive() {
        return hasApplied(replica) && replica.leader.term().equals(epoch);
    }

    private void run(Runnable afterwards) {
        if (!isActive()) {
            afterwards.run();
            return;
        }
        if (nowMillis() >= dueMillis || !committed().equals(seen)) advance();
        group.at(replica, group.tickMillis(), () -> run(afterwards));
    }

    private void advance() {
        seen = committed();
        dueMillis = nowMillis() + courier.advance();
    }

    private <T> Consumer<T> whileActive(Consumer<T> then) {
        return result -> {
            if (!isActive()) return;
            then.accept(result);
            advance();
        };
    }

    @Override
    public long nowMillis() {
        return node.host.nowMillis;
    }

    @Override
    public PendingEffects committed() {
        return group.world().ledger().decisions().effects().after(replica.applied);
    }

    @Override
    public int version() {
        return replica.state.log().version();
    }

    @Override
    public List<Long> epochs() {
        if (cluster.rules == PartitionMutant.GAPS_NOT_PROBED) return List.of();
        return cluster.partitions().stream()
                .map(each -> each.leader().map(n -> n.leader.term().value()).orElse(0L))
                .toList();
    }

    @Override
    public boolean send(int to, List<Channel.Letter> batch, Consumer<List<Result>> then) {
        if (cluster.hosting(node).copy().pause() != 0) return false;
        SortedMap<Integer, Result> results = new TreeMap<>();
        for (int i = 0; i < batch.size(); i++) {
            int position = i;
            Channel.Letter letter = batch.get(i);
            call(
                    to,
                    request ->
                            new Local.Propose(
                                    request, letter.command(), Optional.empty(), letter.metadata()),
                    result -> {
                        results.put(position, result);
                        if (results.size() == batch.size()) {
                            whileActive(then).accept(List.copyOf(results.values()));
                        }
                    });
        }
        return true;
    }

    @Override
    public void acknowledge(
            Acknowledgement what, Optional<Payload> command, Consumer<Result> then) {
        call(
                partition,
                request -> new MachineMessage.Acknowledge(request, what, command),
                whileActive(then));
    }

    private void call(int partition, LongFunction<Message> request, Consumer<Result> then) {
        cluster.requests.call(
                node,
                cluster.partitions().get(partition),
                request,
                outcome ->
                        then.accept(
                                new Result(
                                        outcome.flatMap(SimClients.Result::entry)
                                                .map(
                                                        entry ->
                                                                ((Content.Decided) entry.content())
                                                                        .reply()),
                                        outcome.flatMap(SimClients.Result::rejection))));
    }

    @Override
    public void confirmEpoch(Consumer<Boolean> then) {
        cluster.requests.read(node, group, read -> whileActive(then).accept(read.isPresent()));
    }

    @Override
    public boolean isAccepted(int to) {
        return acceptedAtMillis.getOrDefault(to, Long.MAX_VALUE) <= nowMillis();
    }

    @Override
    public void failed(int to, int failures, String why) {
        group.count("batches repeated");
    }

    @Override
    public void stopped(int to, String why) {
        long recoveries =
                group.world().ledger().recoveries()
                        + cluster.partitions().get(to).world().ledger().recoveries();
        Ledger.check(recoveries > 0, GAP, why, replica.line());
        acceptedAtMillis.put(to, nowMillis() + ACCEPTANCE_MILLIS);
        group.count("gaps");
    }

    @Override
    public void resumed(int to, int failures, boolean stopped) {
        acceptedAtMillis.remove(to);
    }

    @Override
    public void parked(OutboxQueue parked) {
        group.count("parked messages rejected again");
    }

    @Override
    public void held(Optional<String> why) {
        if (why.isPresent()) group.count("held messages rejected again");
    }
}
