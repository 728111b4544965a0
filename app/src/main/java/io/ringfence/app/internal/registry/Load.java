package io.ringfence.app.internal.registry;

import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.Result;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Generates load with a fixed number of outstanding requests, each on its own thread. */
final class Load {
    private static final long PAUSE_MILLIS = 100;
    private static final int ALL = 100;
    private static final int CLEAN_SECONDS = 60;
    private static final long STACK_BYTES = 256 << 10;

    /**
     * The parameters of a load.
     *
     * @param keys the number of keys, which are used round-robin
     * @param readPercent the share of reads, which are evenly spread
     */
    record Parameters(int outstanding, int valueBytes, int keys, int readPercent) {
        private boolean isRead(long request) {
            return (request + 1) * readPercent / ALL > request * readPercent / ALL;
        }
    }

    /** The result of a load. The latencies are those of successful requests. */
    record Tally(Histogram latencyMicros, long rejected, long unknown) {
        long done() {
            return latencyMicros.getTotalCount();
        }

        Tally plus(Tally other) {
            Histogram both = latencyMicros.copy();
            both.add(other.latencyMicros);
            return new Tally(both, rejected + other.rejected, unknown + other.unknown);
        }

        long micros(double percentile) {
            return latencyMicros.getValueAtPercentile(percentile);
        }

        String at(double percentile) {
            return done() == 0 ? "-" : "%.2f ms".formatted(micros(percentile) / 1000.0);
        }
    }

    /** Counts requests of one kind by outcome. Any thread may add; one thread reads. */
    private static final class Counts {
        private static final int DIGITS = 3;

        private final AtomicLong started = new AtomicLong();
        private final AtomicLong rejected = new AtomicLong();
        private final AtomicLong unknown = new AtomicLong();
        private final Recorder micros = new Recorder(DIGITS);
        private Tally total = new Tally(new Histogram(DIGITS), 0, 0);

        /** Counts since the last call. */
        private Tally interval() {
            Tally since =
                    new Tally(
                            micros.getIntervalHistogram(),
                            rejected.getAndSet(0),
                            unknown.getAndSet(0));
            total = total.plus(since);
            return since;
        }

        private Tally total() {
            interval();
            return total;
        }
    }

    private final NodeCalls client;
    private final Parameters shape;
    private final Function<String, HttpRequest> reading;
    private final byte[] value;
    private final AtomicLong requests = new AtomicLong();
    private final Counts reads = new Counts();
    private final Counts writes = new Counts();
    private final CountDownLatch workersDone;
    private final CountDownLatch cleaned = new CountDownLatch(1);

    /** Random, so that the keys collide with no other benchmark and no application. */
    private final String prefix =
            "bench/%08x/".formatted(ThreadLocalRandom.current().nextInt() & 0xffffffffL);

    private volatile boolean stopping;

    /** {@code reading} creates the read request for a key. */
    Load(NodeCalls client, Parameters shape, Function<String, HttpRequest> reading) {
        this.client = client;
        this.reading = reading;
        this.shape = shape;
        this.workersDone = new CountDownLatch(shape.outstanding());
        this.value = new byte[shape.valueBytes()];
        new Random().nextBytes(value);
    }

    /**
     * Writes a value to each key, so that reads find one.
     *
     * @param written receives the number of keys written so far
     * @throws CommandFailure when a key cannot be written
     */
    void fill(LongConsumer written) {
        try (KeyWriter writer = new KeyWriter(client)) {
            for (int key = 0; key < shape.keys() && !stopping; key++) {
                writer.put(prefix + key, value);
                written.accept(writer.written());
            }
            writer.flush();
            written.accept(writer.written());
        }
    }

    void start() {
        for (int i = 0; i < shape.outstanding(); i++) {
            Thread thread = new Thread(null, this::work, "bench-" + i, STACK_BYTES);
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Waits for the period. Returns false if the load was interrupted meanwhile. */
    boolean run(Duration period) throws InterruptedException {
        return !workersDone.await(period.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Starts no more requests, and waits for those in flight; each has a deadline. */
    void stop() throws InterruptedException {
        stopping = true;
        workersDone.await();
    }

    String prefix() {
        return prefix;
    }

    /** Deletes the load's keys. Throws a {@link CommandFailure} if some are left. */
    void clean() {
        try {
            KeyWriter.deleteAll(client, prefix, new AtomicLong());
        } finally {
            cleaned.countDown();
        }
    }

    /** Stops the load, and waits until its keys are deleted. Called by the shutdown hook. */
    void interrupt() {
        stopping = true;
        try {
            if (!cleaned.await(CLEAN_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("keys are left under " + prefix);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Counts of all requests since the last call. */
    Tally interval() {
        return reads.interval().plus(writes.interval());
    }

    Tally readTotal() {
        return reads.total();
    }

    Tally writeTotal() {
        return writes.total();
    }

    private void work() {
        try {
            while (!stopping) {
                // Backs off, so that a busy or unreachable node is not retried in a tight loop.
                if (!next()) TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            workersDone.countDown();
        }
    }

    /** Sends one request, and returns whether it succeeded. */
    private boolean next() {
        boolean read = shape.isRead(requests.getAndIncrement());
        Counts counts = read ? reads : writes;
        String key = prefix + counts.started.getAndIncrement() % shape.keys();
        HttpRequest request = read ? reading.apply(key) : client.put(key, value);
        long startNanos = System.nanoTime();
        Result result = client.outcomeOf(request);
        if (result.response().filter(HttpResponse::isOk).isPresent()) {
            long took = System.nanoTime() - startNanos;
            counts.micros.recordValue(TimeUnit.NANOSECONDS.toMicros(took));
            return true;
        }
        (result.kind() == Result.Kind.UNKNOWN ? counts.unknown : counts.rejected).incrementAndGet();
        return false;
    }
}
