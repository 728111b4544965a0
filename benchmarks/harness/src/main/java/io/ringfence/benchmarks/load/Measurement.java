package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Measures one system: starts its servers, runs the load, if any, and stops them. Each result is a
 * tab-separated line on standard output: {@link #RESULT}, a name and a value. Human-readable output
 * goes to standard error.
 */
public final class Measurement {
    /** The prefix of result lines. */
    public static final String RESULT = "result";

    /** The line that an interleaved task prints before it waits for a line of input. */
    public static final String WAITING = "waiting";

    /** How often a client and {@code wrk} take turns at each load. */
    public static final int WRK_PAIRS = 3;

    /** The round trips between servers that are measured, in milliseconds. */
    public static final List<Integer> ROUND_TRIPS = List.of(0, 2, 20);

    /** How often a node is killed and restarted, each time at another point between snapshots. */
    public static final int RESTARTS = 3;

    /** The load before each period, which is not measured. */
    public static final int SETTLE_SECONDS = 1;

    /** The writers beside which {@link Figure#MIXED} measures. */
    private static final int LARGE_WRITERS = 8;

    private static final int FILL_OUTSTANDING = 512;
    private static final int EVENNESS_FROM_SECONDS = 60;
    private static final int BETWEEN_RESTARTS_SECONDS = 5;
    private static final int QUIET_SECONDS_MAX = 20;
    private static final int START_SECONDS = 90;
    private static final int IDLE_FROM_SECONDS = 60;
    private static final int IDLE_SECONDS = 30;
    private static final long PAUSE_MILLIS = 100;

    private final Task task;
    private final Peer peer;
    private final Site site;
    private final Servers servers;

    /** A median would leave out the turns with the snapshots of a large state. */
    private final Map<String, ClosedLoop.Measured> totals = new LinkedHashMap<>();

    private final Map<String, Duration> cpuTimes = new HashMap<>();

    private volatile boolean done;

    private Measurement(Task task) throws Exception {
        this.task = task;
        this.peer = (Peer) Class.forName(task.peer()).getDeclaredConstructor().newInstance();
        this.site = Site.make(task.directory(), task.servers(), peer.portsPerServer());
        this.servers = new Servers(peer, site);
    }

    /** Exits explicitly, because some clients leave threads running. */
    public static void main(String[] words) {
        int code = 1;
        try {
            new Measurement(Task.of(words)).run();
            code = 0;
        } catch (Exception e) {
            e.printStackTrace();
        }
        System.exit(code);
    }

    private void run() throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> servers.end(done), "stop-servers"));
        servers.start();
        if (task.figure() == Figure.IDLE) idle();
        else load();

        servers.requireAlive();
        done = true;
    }

    private void idle() throws Exception {
        say("idle for a minute, then measured for " + IDLE_SECONDS + " s");
        TimeUnit.SECONDS.sleep(IDLE_FROM_SECONDS);
        Duration before = servers.processorTime();
        long begun = System.nanoTime();
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        Duration used = servers.processorTime().minus(before);
        double share = (double) used.toNanos() / (System.nanoTime() - begun);
        // Check that the servers work, because broken ones would be idle too.
        connected().close();
        result("idle node, % of a core", share * 100 / Site.SERVERS);
    }

    /** Avoids the first server, which is usually the leader. */
    private void operate(Supplier<CompletableFuture<?>> request) throws Exception {
        OperatedPeer operated = (OperatedPeer) peer;
        String what = task.about(task.valueBytes().get(0));
        double longest = 0;
        for (int i = 0; i < RESTARTS; i++) {
            ClosedLoop loop = ClosedLoop.start(request, FILL_OUTSTANDING);
            TimeUnit.SECONDS.sleep(BETWEEN_RESTARTS_SECONDS);
            loop.stop();
            result(what + "heap, MB", servers.liveHeapBytes(1) / 1e6);
            long begun = System.nanoTime();
            servers.restart(1);
            while (!operated.isReady(site, 1)) {
                servers.requireAlive();
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
            double seconds = secondsSince(begun);
            longest = Math.max(longest, seconds);
            result(what + "restart, s", seconds);
        }
        result(what + "longest restart, s", longest);
        long begun = System.nanoTime();
        operated.backup(site, site.directory().resolve("backup"));
        result(what + "backup, s", secondsSince(begun));
    }

    private static double secondsSince(long begun) {
        return (System.nanoTime() - begun) / 1e9;
    }

    private void load() throws Exception {
        try (Client client = connected()) {
            Map<Integer, Supplier<CompletableFuture<?>>> requests = new LinkedHashMap<>();
            for (int bytes : task.valueBytes()) requests.put(bytes, filled(client, bytes));
            List<Load> periods = new ArrayList<>();
            requests.forEach(
                    (bytes, request) ->
                            task.outstanding()
                                    .forEach(
                                            n ->
                                                    periods.add(
                                                            new Load(
                                                                    task.about(bytes, n),
                                                                    request,
                                                                    n))));
            new WarmUp(servers, periods.stream().distinct().toList(), task).run();
            int first = task.valueBytes().get(0);
            if (task.figure() == Figure.PAUSES) {
                RandomValues values = new RandomValues(first);
                new Pauses(servers, number -> client.put(prefix(first) + number, values.next()))
                        .run();
                return;
            }
            int measured =
                    task.figure() == Figure.MIXED ? task.outstanding().size() : periods.size();
            for (Load load : periods.subList(0, measured)) {
                if (task.interleaved()) awaitTurn();
                switch (task.figure()) {
                    case WRK -> besideWrk(load.request(), load.outstanding());
                    case DELAYS -> delayed(load.name(), load.request(), load.outstanding());
                    case MIXED -> mixed(load, periods.get(periods.size() - 1).request());
                    default -> measure(load.name() + ": ", load.start());
                }
            }
            if (task.interleaved()) {
                awaitTurn();
                totals.forEach(this::reportAllTurns);
            }
            if (task.figure() == Figure.SIZES) operate(requests.get(first));
        }
    }

    private void reportAllTurns(String what, ClosedLoop.Measured all) {
        result(what + "a second, in all turns together", all.perSecond());
        if (task.figure() == Figure.MIXED) return;
        result(
                what + "servers' CPU time for each, in all turns together, µs",
                cpuTimes.get(what).toNanos() / 1e3 / all.done());
    }

    private void mixed(Load small, Supplier<CompletableFuture<?>> large)
            throws InterruptedException {
        int bytes = task.valueBytes().get(task.valueBytes().size() - 1);
        String what =
                "%s, beside %d writers of %,d bytes: "
                        .formatted(small.name(), LARGE_WRITERS, bytes);
        ClosedLoop writers = ClosedLoop.start(large, LARGE_WRITERS);
        measure(what, small.start());
        ClosedLoop.Measured beside = writers.measured();
        writers.stop();
        result(what + "large writes a second", beside.perSecond());
        if (beside.failed() > 0) result(what + "large writes that failed", beside.failed());
    }

    private void delayed(String what, Supplier<CompletableFuture<?>> request, int outstanding)
            throws InterruptedException {
        for (int millis : ROUND_TRIPS) {
            ((DelayedPeer) peer).roundTrip(Duration.ofMillis(millis));
            measure(
                    what + ", round trip + " + millis + " ms: ",
                    ClosedLoop.start(request, outstanding));
        }
    }

    /** The servers may still write a snapshot, which would slow the next system down. */
    private void awaitQuiet() throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(QUIET_SECONDS_MAX);
        Duration used;
        do {
            Duration before = servers.processorTime();
            TimeUnit.MILLISECONDS.sleep(2 * PAUSE_MILLIS);
            used = servers.processorTime().minus(before);
        } while (used.toMillis() > PAUSE_MILLIS / 2 && System.nanoTime() < end);
    }

    private void awaitTurn() throws InterruptedException {
        awaitQuiet();
        System.out.println(WAITING);
        Tethered.awaitLine();
    }

    private void besideWrk(Supplier<CompletableFuture<?>> request, int outstanding)
            throws IOException, InterruptedException {
        Wrk wrk = new Wrk(((HttpPeer) peer).keys(site), task);
        String what = "writes beside wrk, " + outstanding + " outstanding: ";
        for (int pair = 0; pair < WRK_PAIRS; pair++) {
            // Neither gets a settling period, because wrk cannot exclude one.
            ClosedLoop loop = ClosedLoop.start(request, outstanding);
            TimeUnit.SECONDS.sleep(task.seconds());
            double client = loop.measured().perSecond();
            loop.stop();
            double other = wrk.writesPerSecond(outstanding, task.seconds());
            say("%s%.0f a second, wrk %.0f".formatted(what, client, other));
            result(what + "the client's, a second", client);
            result(what + "wrk's, a second", other);
            result(what + "client : wrk", client / other);
        }
    }

    private void measure(String what, ClosedLoop loop) throws InterruptedException {
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        Duration before = servers.processorTime();
        loop.reset();
        if (task.seconds() < EVENNESS_FROM_SECONDS) TimeUnit.SECONDS.sleep(task.seconds());
        else result(what + "the slowest 2 s : the median", evenness(loop));
        ClosedLoop.Measured measured = loop.measured();
        Duration used = servers.processorTime().minus(before);
        loop.stop();
        if (measured.done() == 0) {
            throw new IllegalStateException("nothing was answered", loop.failure());
        }
        say("%s%.0f a second".formatted(what, measured.perSecond()));
        result(what + "a second", measured.perSecond());
        result(what + "p50, ms", measured.p50Millis());
        result(what + "p99, ms", measured.p99Millis());
        result(what + "longest, ms", measured.longestMillis());
        // The CPU time of a mixed load is mostly that of the other writers.
        if (task.figure() != Figure.MIXED) {
            result(what + "servers' CPU time for each, µs", used.toNanos() / 1e3 / measured.done());
        }
        cpuTimes.merge(what, used, Duration::plus);
        totals.merge(what, measured, ClosedLoop.Measured::plus);
        if (measured.failed() == 0) return;
        say("a request failed: " + loop.failure());
        result(what + "failed", measured.failed());
    }

    /** Lets the period pass, and compares its intervals of two seconds. */
    private double evenness(ClosedLoop loop) throws InterruptedException {
        long[] rates = new long[task.seconds() / 2];
        for (int i = 0; i < rates.length; i++) {
            long begun = System.nanoTime();
            long before = loop.completed();
            TimeUnit.SECONDS.sleep(2);
            rates[i] = Math.round((loop.completed() - before) / secondsSince(begun));
        }
        say("a second, in each 2 s: " + Arrays.toString(rates));
        Arrays.sort(rates);
        return (double) rates[0] / rates[rates.length / 2];
    }

    /** Returns a client once a write has succeeded, which proves that a leader is elected. */
    private Client connected() throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
        Exception last = null;
        while (System.nanoTime() < end) {
            servers.requireAlive();
            try {
                return proven(peer.connect(site));
            } catch (Exception e) {
                last = e;
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
        throw new IllegalStateException("no write after " + START_SECONDS + " s", last);
    }

    private static Client proven(Client client) throws Exception {
        try {
            client.create("first", new byte[1]).get(5, TimeUnit.SECONDS);
            return client;
        } catch (Exception e) {
            client.close();
            throw e;
        }
    }

    /** Creates the keys of that size, and returns a request for a random one of them. */
    private Supplier<CompletableFuture<?>> filled(Client client, int bytes) throws Exception {
        RandomValues values = new RandomValues(bytes);
        String prefix = prefix(bytes);
        fill(client, prefix, values);
        Supplier<String> key = () -> prefix + ThreadLocalRandom.current().nextInt(task.keys());
        return task.figure() == Figure.READS
                ? () -> client.get(key.get())
                : () -> client.put(key.get(), values.next());
    }

    /** Every key has a value before anything is measured. */
    private void fill(Client client, String prefix, RandomValues values) throws Exception {
        say("writing " + task.keys() + " keys");
        if (task.valueBytes().size() == 1 && peer.preload(client, task.keys(), values.next())) {
            return;
        }
        List<CompletableFuture<?>> begun = new ArrayList<>();
        for (int key = 0; key < task.keys(); key++) {
            begun.add(client.create(prefix + key, values.next()));
            if (begun.size() < FILL_OUTSTANDING && key + 1 < task.keys()) continue;
            for (CompletableFuture<?> one : begun) one.get(30, TimeUnit.SECONDS);
            begun.clear();
        }
    }

    private String prefix(int bytes) {
        return bytes == task.valueBytes().get(0) ? "k" : "k" + bytes + "-";
    }

    static void result(String name, double value) {
        System.out.println(
                String.join("\t", RESULT, name, String.format(Locale.ROOT, "%.3f", value)));
    }

    static void say(String words) {
        System.err.println("    " + words);
    }
}
