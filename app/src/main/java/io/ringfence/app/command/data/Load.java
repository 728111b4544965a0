package io.ringfence.app.command.data;

import io.ringfence.app.command.support.CommandFailure;
import io.ringfence.app.command.support.Json;
import io.ringfence.app.command.support.NodeCalls;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.NotSent;
import java.io.IOException;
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

/**
 * Generates load: a fixed number of requests are always outstanding, each of a thread of its own.
 */
final class Load {
    private static final long PAUSE_MILLIS = 100;
    private static final int ALL = 100;
    private static final int CLEAN_SECONDS = 60;
    private static final long STACK_BYTES = 256 << 10;

    /**
     * A load.
     *
     * @param outstanding requests under way at once
     * @param keys over which they go in turn
     * @param readPercent how many of a hundred requests are gets, evenly spread
     */
    record Shape(int outstanding, int valueBytes, int keys, int readPercent) {
        private boolean isRead(long request) {
            return (request + 1) * readPercent / ALL > request * readPercent / ALL;
        }
    }

    /**
     * The result of a load.
     *
     * @param latencyMicros of those that were done
     */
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

        private final AtomicLong begun = new AtomicLong();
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
    private final Shape shape;
    private final Function<String, HttpRequest> reading;
    private final byte[] value;
    private final AtomicLong requests = new AtomicLong();
    private final Counts reads = new Counts();
    private final Counts writes = new Counts();
    private final CountDownLatch ended;
    private final CountDownLatch cleaned = new CountDownLatch(1);

    /** No other load has it, and neither have keys of users. */
    private final String prefix =
            "bench/%08x/".formatted(ThreadLocalRandom.current().nextInt() & 0xffffffffL);

    private volatile boolean stopping;

    /**
     * @param reading makes the request for a key's value
     */
    Load(NodeCalls client, Shape shape, Function<String, HttpRequest> reading) {
        this.client = client;
        this.reading = reading;
        this.shape = shape;
        this.ended = new CountDownLatch(shape.outstanding());
        this.value = new byte[shape.valueBytes()];
        new Random().nextBytes(value);
    }

    /**
     * Writes a value to each key, so that reads find one.
     *
     * @param written is told how many have one, now and then
     * @throws CommandFailure when one cannot be put
     */
    void fill(LongConsumer written) {
        KeyWriter writer = new KeyWriter(client);
        for (int key = 0; key < shape.keys() && !stopping; key++) {
            writer.put(prefix + key, value);
            written.accept(writer.written());
        }
        writer.finish();
        written.accept(writer.written());
    }

    void start() {
        for (int i = 0; i < shape.outstanding(); i++) {
            Thread thread = new Thread(null, this::work, "bench-" + i, STACK_BYTES);
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Lets it run on for so long. False when the process was told to stop. */
    boolean run(Duration period) throws InterruptedException {
        return !ended.await(period.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Starts nothing more, and waits for what is under way; each request has a deadline. */
    void stop() throws InterruptedException {
        stopping = true;
        ended.await();
    }

    /** With which its keys begin. */
    String prefix() {
        return prefix;
    }

    /**
     * Deletes its keys.
     *
     * @throws CommandFailure when some are left
     */
    void clean() {
        try {
            KeyWriter.deleteAll(client, prefix, new AtomicLong());
        } finally {
            cleaned.countDown();
        }
    }

    /** For a process that was told to stop: ends the load, and waits until its keys are gone. */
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
                // A short pause, lest a node that is busy or away be asked in a tight loop.
                if (!next()) TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.countDown();
        }
    }

    /** Whether it was done. */
    private boolean next() {
        boolean read = shape.isRead(requests.getAndIncrement());
        Counts counts = read ? reads : writes;
        String key = prefix + counts.begun.getAndIncrement() % shape.keys();
        HttpRequest request = read ? reading.apply(key) : client.put(key, value);
        long begun = System.nanoTime();
        try {
            HttpResponse answer = client.exchange(request);
            if (answer.isOk()) {
                long took = System.nanoTime() - begun;
                counts.micros.recordValue(TimeUnit.NANOSECONDS.toMicros(took));
                return true;
            }
            boolean rejected =
                    Json.problem(answer.body()).path("outcome").asText().equals("rejected");
            (rejected ? counts.rejected : counts.unknown).incrementAndGet();
        } catch (IOException e) {
            (e instanceof NotSent ? counts.rejected : counts.unknown).incrementAndGet();
        }
        return false;
    }
}
