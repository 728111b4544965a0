package io.ringfence.testkit;

import io.ringfence.api.Partitioned;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.Partition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Runs a {@link Partitioned} state machine in a unit test, with a {@link MachineRun} for each
 * partition. A command that a decision sends stays in flight until the test delivers it:
 *
 * <pre>{@code
 * var bank = MachineRun.partitioned(new Accounts(), 4);
 * bank.submit(new Transfer("ann", "bob", 10));
 * assertEquals(List.of(new Credit("bob", "ann", 10)), bank.inFlight());
 * bank.deliverAll();
 * }</pre>
 *
 * <p>Messages between two partitions keep their order, as in a cluster. All others are reordered.
 * An exception from the state machine propagates to the caller, and parks the message: it stays in
 * flight, and so do the later messages between the same two keys. It is retried when no other
 * message can be delivered. Not thread-safe.
 */
public final class PartitionedRun<S, C, E, R> {
    /** More messages without a pause are taken to be a loop. */
    static final int MESSAGES_MAX = 100_000;

    private final Partitioned<S, C, E, R> machine;
    private final List<MachineRun<S, C, E, R>> partitions;
    private RandomGenerator order = new SplittableRandom(0);

    /** The direction of messages between two partitions. */
    record Pair(int from, int to) {}

    PartitionedRun(Partitioned<S, C, E, R> machine, int count) {
        if (count < 1 || count > Partition.COUNT_MAX) {
            throw new IllegalArgumentException(
                    "the number of partitions must be from 1 to "
                            + Partition.COUNT_MAX
                            + ", but is "
                            + count);
        }
        EventSourcedMachine<S, C, E, R> whole = new EventSourcedMachine<>(machine);
        this.machine = machine;
        this.partitions =
                IntStream.range(0, count)
                        .mapToObj(
                                p ->
                                        new MachineRun<>(
                                                whole.in(new Partition(p, count)),
                                                MachineRun.START))
                        .toList();
    }

    /** Chooses another order of delivery. The same seed gives the same order. */
    public PartitionedRun<S, C, E, R> reorder(long seed) {
        order = new SplittableRandom(seed);
        return this;
    }

    /** Decides on the command in the partition of its key, and returns its reply. */
    public R submit(C command) {
        return forKey(machine.key(command)).submit(command);
    }

    public R query(C query) {
        return forKey(machine.key(query)).query(query);
    }

    /** The reply of each partition, in order. */
    public List<R> queryAll(C query) {
        return partitions.stream().map(each -> each.query(query)).toList();
    }

    /** The run of the key's partition, for its events, timers and outboxes. */
    public MachineRun<S, C, E, R> forKey(String key) {
        return partitions.get(Partition.of(key, partitions.size()));
    }

    /** The state of each partition, in order. */
    public List<S> states() {
        return partitions.stream().map(MachineRun::state).toList();
    }

    /** Advances the clock of all partitions, and fires their timers. Delivers nothing. */
    public void advance(Duration time) {
        partitions.forEach(each -> each.advance(time));
    }

    /** The commands that were sent and not delivered, by sender, and then by receiver. */
    public List<C> inFlight() {
        return waiting().stream()
                .flatMap(pair -> partitions.get(pair.from()).messagesTo(pair.to()).stream())
                .toList();
    }

    /** Delivers one message, and returns it; empty if none is in flight. */
    public Optional<C> deliverOne() {
        List<Pair> open = open();
        if (open.isEmpty()) {
            partitions.forEach(MachineRun::retryParked);
            open = open();
        }
        if (open.isEmpty()) return Optional.empty();
        Pair pair = open.get(order.nextInt(open.size()));
        C message = next(pair);
        deliver(pair);
        return Optional.of(message);
    }

    /**
     * Delivers messages, and those that they cause, until none is in flight.
     *
     * @throws IllegalStateException if they do not end
     */
    public void deliverAll() {
        for (int delivered = 0; deliverOne().isPresent(); delivered++) {
            if (delivered == MESSAGES_MAX) {
                throw new IllegalStateException(
                        "the messages have not ended after " + MESSAGES_MAX);
            }
        }
    }

    List<MachineRun<S, C, E, R>> partitions() {
        return partitions;
    }

    List<Pair> waiting() {
        List<Pair> pairs = new ArrayList<>();
        for (int from = 0; from < partitions.size(); from++) {
            for (int to : partitions.get(from).receivers()) pairs.add(new Pair(from, to));
        }
        return pairs;
    }

    private List<Pair> open() {
        return waiting().stream()
                .filter(pair -> partitions.get(pair.from()).nextTo(pair.to()).isPresent())
                .toList();
    }

    C next(Pair pair) {
        MachineRun<S, C, E, R> sender = partitions.get(pair.from());
        return sender.command(sender.nextTo(pair.to()).orElseThrow());
    }

    void deliver(Pair pair) {
        partitions.get(pair.from()).deliverTo(pair.to(), partitions.get(pair.to()));
    }
}
