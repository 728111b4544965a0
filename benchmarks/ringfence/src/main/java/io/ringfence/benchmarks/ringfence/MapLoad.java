package io.ringfence.benchmarks.ringfence;

import io.ringfence.Group;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.api.Partitioned;
import io.ringfence.api.internal.Partition;
import io.ringfence.benchmarks.load.ClosedLoop;
import io.ringfence.benchmarks.ringfence.EventMap.Command;
import io.ringfence.benchmarks.ringfence.EventMap.Get;
import io.ringfence.benchmarks.ringfence.EventMap.Put;
import io.ringfence.benchmarks.ringfence.EventMap.Reply;
import io.ringfence.benchmarks.ringfence.EventMap.State;
import io.ringfence.benchmarks.ringfence.EventMap.Written;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What a {@link Host} of maps does for {@link Partitions} and {@link ManyGroups}. */
final class MapLoad implements Host.Requests {
    static final int PARTITIONS = 24;
    private static final int VALUE_BYTES = 2_048;
    private static final int FILL_BATCH = 64;
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(5);
    private static final Executor AFTER_A_PAUSE =
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    /** {@link EventMap} with keys. A key that starts with "m" is also sent on as a message. */
    public static final class KeyedMap implements Partitioned<State, Command, Written, Reply> {
        private final EventMap map = new EventMap();

        @Override
        public String key(Command command) {
            return command instanceof Put put ? put.key() : ((Get) command).key();
        }

        @Override
        public State empty() {
            return map.empty();
        }

        @Override
        public Decision<Written, Reply> decide(State state, Context context, Command command) {
            if (command instanceof Put put && put.key().startsWith("m")) {
                return send(new Put("k" + put.key(), put.value()))
                        .persist(new Written(put.key(), put.value()), new Reply(""));
            }
            return map.decide(state, context, command);
        }

        @Override
        public State apply(State state, Written event) {
            return map.apply(state, event);
        }
    }

    private final List<HostedGroup<Command, Reply>> plainGroups = new ArrayList<>();
    private final ReplicaHost<Command, Reply> host;
    private final AtomicLongArray failed = new AtomicLongArray(PARTITIONS);
    private final Semaphore stopped = new Semaphore(0);
    private volatile boolean probing;

    /** Waits until each group without partitions serves. */
    MapLoad(List<? extends Group<?, Command, Reply>> groups, ReplicaHost<Command, Reply> host) {
        this.host = host;
        for (Group<?, Command, Reply> group : groups) {
            if (group.partitions() == 0) plainGroups.add(host.group(group));
        }
        for (HostedGroup<Command, Reply> group : plainGroups) {
            group.query(new Get(""), Duration.ofMinutes(5))
                    .toCompletableFuture()
                    .join()
                    .orElseThrow();
        }
    }

    @Override
    public Object respond(String[] words) throws InterruptedException {
        return switch (words[0]) {
            case "fill" -> fill();
            case "load" -> load(host::submit, words);
            case "load-groups" ->
                    loadGroups(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "probe" -> startProbes();
            case "delays" -> delays();
            case "failures" -> stopProbes();
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    /** The bytes of values that were stored before the first write was rejected as full. */
    private long fill() {
        long stored = 0;
        for (int first = 0; ; first += FILL_BATCH) {
            var batch =
                    IntStream.range(first, first + FILL_BATCH)
                            .mapToObj(
                                    n ->
                                            host.submit(
                                                            new Put(
                                                                    "k" + n,
                                                                    "v".repeat(VALUE_BYTES)),
                                                            TIMEOUT)
                                                    .toCompletableFuture())
                            .toList();
            List<Outcome<Reply>> outcomes = batch.stream().map(CompletableFuture::join).toList();
            stored +=
                    outcomes.stream().filter(Outcome.Done.class::isInstance).count() * VALUE_BYTES;
            if (outcomes.stream().anyMatch(MapLoad::isFull)) return stored;
        }
    }

    private static boolean isFull(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> rejected
                && rejected.rejection() instanceof Rejection.Overloaded overloaded
                && overloaded.full();
    }

    /**
     * Returns the writes that were done, and those that failed.
     *
     * @param words "load", the prefix of the keys, the seconds, and the outstanding writes
     */
    static String load(
            BiFunction<Command, Duration, CompletionStage<Outcome<Reply>>> client, String[] words)
            throws InterruptedException {
        ClosedLoop loop =
                ClosedLoop.start(
                        () ->
                                client.apply(anyWrite(words[1]), TIMEOUT)
                                        .toCompletableFuture()
                                        .thenApply(Outcome::orElseThrow),
                        Integer.parseInt(words[3]));
        TimeUnit.SECONDS.sleep(Integer.parseInt(words[2]));
        loop.stop();
        ClosedLoop.Measured measured = loop.measured();
        return measured.done() + " " + measured.failed();
    }

    /**
     * Returns the writes a second, their p99 in milliseconds, the number of failed writes, and the
     * writes of each second.
     */
    private String loadGroups(int seconds, int outstanding) throws InterruptedException {
        LongAdder writes = new LongAdder();
        ClosedLoop loop =
                ClosedLoop.start(
                        () -> {
                            writes.increment();
                            return writeToAnyGroup();
                        },
                        outstanding);
        TimeUnit.SECONDS.sleep(1);
        loop.reset();
        writes.reset();
        StringBuilder each = new StringBuilder();
        long startNanos = System.nanoTime();
        for (int second = 1; second <= seconds; second++) {
            TimeUnit.NANOSECONDS.sleep(
                    startNanos + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
            each.append(' ').append(writes.sumThenReset());
        }
        ClosedLoop.Measured measured = loop.measured();
        loop.stop();
        return measured.perSecond() + " " + measured.p99Millis() + " " + measured.failed() + each;
    }

    private CompletableFuture<?> writeToAnyGroup() {
        int key = ThreadLocalRandom.current().nextInt(10_000);
        return plainGroups
                .get(key % plainGroups.size())
                .submit(new Put("k" + key, "v"), TIMEOUT)
                .toCompletableFuture()
                .thenApply(Outcome::orElseThrow);
    }

    static Command anyWrite(String prefix) {
        return new Put(prefix + ThreadLocalRandom.current().nextInt(10_000), "v");
    }

    private static String keyIn(int partition) {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> "k" + n)
                .filter(key -> Partition.of(key, PARTITIONS) == partition)
                .findFirst()
                .orElseThrow();
    }

    /** Writes to each partition once a second. More would take the CPU time of a small machine. */
    private int startProbes() {
        probing = true;
        for (int p = 0; p < PARTITIONS; p++) {
            int own = p;
            failed.set(p, 0);
            CompletableFuture.delayedExecutor(1_000L * p / PARTITIONS, TimeUnit.MILLISECONDS)
                    .execute(() -> probe(own));
        }
        return PARTITIONS;
    }

    private void probe(int partition) {
        if (probing) write(partition).thenRunAsync(() -> probe(partition), AFTER_A_PAUSE);
        else stopped.release();
    }

    /** Completes once a write is done, and counts those that fail. */
    private CompletionStage<?> write(int partition) {
        return host.submit(new Put(keyIn(partition), "v"), FAILOVER_TIMEOUT)
                .thenCompose(
                        outcome -> {
                            if (outcome instanceof Outcome.Done) {
                                return CompletableFuture.completedFuture(null);
                            }
                            failed.incrementAndGet(partition);
                            return write(partition).thenRun(() -> {});
                        });
    }

    /** For each partition, the milliseconds from now until a write is done. */
    private String delays() {
        long startNanos = System.nanoTime();
        var writes =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(
                                p ->
                                        write(p).thenApply(
                                                        done ->
                                                                (System.nanoTime() - startNanos)
                                                                        / 1_000_000))
                        .toList();
        return writes.stream()
                .map(each -> each.toCompletableFuture().join().toString())
                .collect(Collectors.joining(" "));
    }

    /** For each partition, the writes that have failed. */
    private String stopProbes() throws InterruptedException {
        probing = false;
        stopped.acquire(PARTITIONS);
        return IntStream.range(0, PARTITIONS)
                .mapToObj(p -> Long.toString(failed.get(p)))
                .collect(Collectors.joining(" "));
    }
}
