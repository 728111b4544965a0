package io.ringfence.benchmarks.ringfence;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.Counter;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.benchmarks.load.RandomValues;
import io.ringfence.entity.EntityClient;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.table.StateTable;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * What a {@link Host} of entities does for {@link Entities}, {@link DueTimers} and {@link Reports}.
 */
final class EntityLoad implements Host.Requests {
    /** With its JSON and an id such as {@code value/k1234567}, an entity has 137 bytes. */
    static final int VALUE_BYTES = 111;

    static final String OUTSTANDING_PROPERTY = "benchmarks.outstanding";

    private static final RandomValues VALUES = new RandomValues(VALUE_BYTES);
    private static final int BUCKET_MICROS = 100;
    private static final int PAGE_KEYS = 1_000;

    private static final int OUTSTANDING = Integer.getInteger(OUTSTANDING_PROPERTY, 512);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ReplicaHost<?, ?> host;
    private final HostedPartitions<?, ?> partitions;
    private final EntityClient<Value.State, EventMap.Put, EventMap.Reply> values;
    private final EntityClient<Alarm.State, Alarm.Wind, Void> alarms;
    private final String node;
    private final String url;
    private final LongAdder done = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);

    /** The number of writes by their latency. The last bucket has all that took longer. */
    private final AtomicLongArray latencies = new AtomicLongArray(50_000);

    private final Semaphore window = new Semaphore(OUTSTANDING);
    private volatile Outcome<?> failure;
    private IntFunction<CompletionStage<? extends Outcome<?>>> writes;
    private Thread writer;
    private volatile boolean writing;

    EntityLoad(Group<?, ?, ?> group, ReplicaHost<?, ?> host, String node, String url) {
        this.node = node;
        this.url = url;
        this.host = host;
        this.partitions = host.partitioned(group);
        this.values = host.entities(Value.class);
        this.alarms = host.entities(Alarm.class);
        this.writes = key -> values.submit(new EventMap.Put("k" + key, nextValue()), TIMEOUT);
    }

    /** Replaces the write to the key with a given number. */
    void writeWith(IntFunction<CompletionStage<? extends Outcome<?>>> write) {
        writes = write;
    }

    @Override
    public Object respond(String[] words) throws InterruptedException {
        return switch (words[0]) {
            case "replica" -> replica();
            case "snapshot" ->
                    partitions
                            .snapshot(TIMEOUT)
                            .toCompletableFuture()
                            .join()
                            .get(0)
                            .orElseThrow()
                            .index()
                            .value();
            case "fill" -> each(words, this::write);
            case "import" ->
                    ImportLoad.millis(host, Integer.parseInt(words[1]), Long.parseLong(words[2]));
            case "churn" -> each(words, any -> writeAnyOf(Integer.parseInt(words[1])));
            case "wind" ->
                    each(
                            words,
                            key -> wind(key, System.currentTimeMillis() + Alarm.DELAY.toMillis()));
            case "wind-at" -> each(words, key -> wind(key, Long.parseLong(words[1])));
            case "fired" -> fired(Integer.parseInt(words[1]));
            case "fired-once" -> count(alarms, state -> state.fired() == 1);
            case "heap" -> liveHeapBytes(Integer.parseInt(words[1]));
            case "received" -> receivedBytes();
            case "resync" ->
                    status().flatMap(ReplicaStatus::resync).map(String::valueOf).orElse("");
            case "start" -> start(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "url" -> url;
            case "checksum" -> checksum(Integer.parseInt(words[1]));
            case "sample" -> hasSample(Integer.parseInt(words[1]));
            case "figures" -> figures();
            case "p99" -> p99Micros();
            case "scan" -> count(values, state -> true);
            case "table" -> addTable(words[1], words[2], words[3]);
            case "filled" -> isFilled();
            case "stop" -> stop();
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    private Optional<ReplicaStatus> status() {
        return partitions.cluster().toCompletableFuture().join().get(0).replicas().stream()
                .filter(each -> each.replica().equals(node) && each.reachable())
                .findFirst();
    }

    /**
     * The local replica's role, its applied index, the index of its snapshot, its term, and whether
     * its newest data format is active.
     */
    private String replica() {
        return status().map(
                        s ->
                                "%s %s %s %s %s"
                                        .formatted(
                                                s.replicaRole(),
                                                s.appliedIndex(),
                                                s.snapshot().index().value(),
                                                s.term(),
                                                s.versions()
                                                        .filter(v -> v.format() == v.knownFormat())
                                                        .isPresent()))
                .orElse("- 0 0 0 false");
    }

    /** The bytes of snapshots since the start of this process. */
    private long receivedBytes() {
        return (long)
                host
                        .metrics()
                        .orElseThrow()
                        .get("ringfence.chunk.bytes")
                        .tag("way", "received")
                        .counters()
                        .stream()
                        .mapToDouble(Counter::count)
                        .sum();
    }

    /** The least that is in use after each of that many full collections. */
    private static long liveHeapBytes(int collections) {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < collections; i++) {
            System.gc();
            least =
                    Math.min(
                            least,
                            ManagementFactory.getMemoryPoolMXBeans().stream()
                                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                                    .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                                    .sum());
        }
        return least;
    }

    /** Finds the first timer that has not fired, by bisection. A failed read gives too few. */
    private int fired(int keys) {
        int low = 0;
        int high = keys;
        while (low < high) {
            int middle = (low + high) >>> 1;
            var read =
                    alarms.state(Alarm.key(middle), Consistency.LOCAL, TIMEOUT)
                            .toCompletableFuture()
                            .join();
            if (read instanceof Outcome.Done<Alarm.State> state && state.result().fired() > 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Whether a hundred random keys have values. */
    private boolean hasSample(int keys) {
        return ThreadLocalRandom.current()
                .ints(100, 0, keys)
                .mapToObj(key -> values.state("k" + key, TIMEOUT).toCompletableFuture().join())
                .allMatch(read -> read.orElseThrow().value().length() == VALUE_BYTES);
    }

    /** Reads each entity by its key. */
    private long checksum(int keys) {
        CRC32C all = new CRC32C();
        for (int from = 0; from < keys; from += OUTSTANDING) {
            var reads =
                    IntStream.range(from, Math.min(keys, from + OUTSTANDING))
                            .mapToObj(key -> values.state("k" + key, Consistency.LOCAL, TIMEOUT))
                            .toList();
            for (var read : reads) {
                all.update(
                        read.toCompletableFuture()
                                .join()
                                .orElseThrow()
                                .value()
                                .getBytes(StandardCharsets.UTF_8));
            }
        }
        return all.getValue();
    }

    private static <S> long count(EntityClient<S, ?, ?> kind, Predicate<S> wanted) {
        long count = 0;
        String after = "";
        while (true) {
            SortedMap<String, S> page =
                    kind.scan("", after, PAGE_KEYS, TIMEOUT)
                            .toCompletableFuture()
                            .join()
                            .orElseThrow();
            if (page.isEmpty()) return count;
            count += page.values().stream().filter(wanted).count();
            after = page.lastKey();
        }
    }

    private boolean addTable(String jdbcUrl, String user, String password) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(jdbcUrl);
        pool.setUsername(user);
        pool.setPassword(password);
        pool.setMaximumPoolSize(2);
        partitions.addTable(
                StateTable.of("states", Value.class, pool).withHistory(Duration.ofDays(1)));
        return true;
    }

    private boolean isFilled() {
        return outboxes().noneMatch(table -> table.oldest().equals(Optional.of(EntryId.ZERO)));
    }

    /** Those of all partitions, with the tables. */
    Stream<OutboxStatus> outboxes() {
        return partitions.outboxes(TIMEOUT).toCompletableFuture().join().stream()
                .flatMap(partition -> partition.orElseThrow().stream());
    }

    /** Of the writes since the last call. */
    private long p99Micros() {
        long[] counts =
                IntStream.range(0, latencies.length())
                        .mapToLong(i -> latencies.getAndSet(i, 0))
                        .toArray();
        long left = LongStream.of(counts).sum() * 99 / 100;
        int bucket = 0;
        while (left > counts[bucket]) left -= counts[bucket++];
        return (bucket + 1L) * BUCKET_MICROS;
    }

    /** The last two words are the first number, and the one after the last. */
    private String each(String[] words, IntConsumer write) {
        IntStream.range(
                        Integer.parseInt(words[words.length - 2]),
                        Integer.parseInt(words[words.length - 1]))
                .forEach(write);
        return finish();
    }

    /** Writes to random keys until it is stopped; with a rate of 0, as fast as it can. */
    private boolean start(int keys, int perSecond) {
        writing = true;
        writer = new Thread(() -> writeAny(keys, perSecond), "writer");
        writer.setDaemon(true);
        writer.start();
        return true;
    }

    private void writeAny(int keys, int perSecond) {
        long dueNanos = System.nanoTime();
        while (writing) {
            writeAnyOf(keys);
            if (perSecond == 0) continue;
            dueNanos += TimeUnit.SECONDS.toNanos(1) / perSecond;
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
    }

    private void writeAnyOf(int keys) {
        write(ThreadLocalRandom.current().nextInt(keys));
    }

    private void write(int key) {
        submit(() -> writes.apply(key));
    }

    private void wind(int key, long dueMillis) {
        submit(
                () ->
                        alarms.submit(
                                new Alarm.Wind(Alarm.key(key), nextValue(), dueMillis), TIMEOUT));
    }

    static String nextValue() {
        return RingfenceEventsPeer.text(VALUES.next());
    }

    private void submit(Supplier<CompletionStage<? extends Outcome<?>>> write) {
        window.acquireUninterruptibly();
        long startNanos = System.nanoTime();
        write.get().thenAccept(outcome -> note(outcome, startNanos));
    }

    private void note(Outcome<?> outcome, long startNanos) {
        long nanos = System.nanoTime() - startNanos;
        longestNanos.accumulate(nanos);
        latencies.incrementAndGet(
                (int) Math.min(nanos / 1_000 / BUCKET_MICROS, latencies.length() - 1L));
        if (outcome instanceof Outcome.Done) {
            done.increment();
        } else {
            failure = outcome;
            failed.increment();
        }
        window.release();
    }

    private String stop() throws InterruptedException {
        writing = false;
        writer.join();
        return finish();
    }

    private String finish() {
        window.acquireUninterruptibly(OUTSTANDING);
        window.release(OUTSTANDING);
        return figures();
    }

    /**
     * Since the last call: the writes that were done, those that failed, and the longest in ms. The
     * last failure follows.
     */
    private String figures() {
        return done.sumThenReset()
                + " "
                + failed.sumThenReset()
                + " "
                + longestNanos.getThenReset() / 1_000_000
                + " "
                + failure;
    }
}
