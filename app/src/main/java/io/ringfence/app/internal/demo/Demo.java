package io.ringfence.app.internal.demo;

import io.ringfence.app.internal.demo.NodeProbe.Leadership;
import io.ringfence.app.internal.demo.NodeProbe.Readiness;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A group on this machine. It starts the nodes, explains what to try, restarts a node that is
 * killed, and leaves nothing running.
 */
public final class Demo {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(40);
    private static final int RESTART_SECONDS = 5;
    private static final int ROTATION_SECONDS = 10;

    private final DemoSettings settings;
    private final DemoOutput out;
    private final List<DemoNode> nodes;
    private final NodeProbe probe = new NodeProbe();
    private final CountDownLatch stopRequested = new CountDownLatch(1);
    private boolean stopped;

    /** The single thread that handles everything after the start. */
    private final ScheduledExecutorService events = Executors.newSingleThreadScheduledExecutor();

    private Optional<Leadership> leadership = Optional.empty();

    private Demo(DemoSettings settings, DemoOutput out) {
        this.settings = settings;
        this.out = out;
        this.nodes = DemoPlan.nodes(settings);
    }

    /**
     * Runs until the process is signalled to stop. Called once, on a thread that may block.
     *
     * @throws DemoException when the group does not start
     */
    public static void run(DemoSettings settings, DemoOutput out) throws InterruptedException {
        Demo demo = new Demo(settings, out);
        Runtime.getRuntime().addShutdownHook(new Thread(demo::stop, "demo-stop"));
        try {
            demo.start();
            demo.stopRequested.await();
        } finally {
            demo.stop();
        }
    }

    private void start() throws InterruptedException {
        String directory = settings.directory().toString();
        out.print(
                "starting",
                Map.of("directory", directory),
                "starting %d nodes, data in %s".formatted(nodes.size(), directory));
        nodes.forEach(this::start);
        awaitReady();
        if (stopRequested.getCount() == 0) return;
        nodes.forEach(this::watch);
        DemoAddresses.write(settings.directory(), nodes.stream().map(DemoNode::url).toList());
        leadership = currentLeadership();
        DemoGuide guide = new DemoGuide(settings, nodes, leadership);
        out.print("ready", guide.details(), guide.text());
        events.scheduleWithFixedDelay(this::observe, 1, 1, TimeUnit.SECONDS);
        events.scheduleWithFixedDelay(this::rotateLogs, 0, ROTATION_SECONDS, TimeUnit.SECONDS);
    }

    private void rotateLogs() {
        for (DemoNode node : nodes) {
            try {
                node.rotateLog();
            } catch (IOException e) {
                printWithTime(
                        "not-rotated", details(node), node.log() + " cannot be rotated: " + e);
            }
        }
    }

    private synchronized void start(DemoNode node) {
        if (stopRequested.getCount() > 0) node.start();
    }

    private void awaitReady() throws InterruptedException {
        long startNanos = System.nanoTime();
        String shown = "";
        boolean ready = false;
        while (!ready && stopRequested.getCount() > 0) {
            List<Readiness> all = new ArrayList<>();
            for (DemoNode node : nodes) all.add(probe.readiness(node));
            long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
            String words = describe(all);
            if (!words.equals(shown)) {
                out.print(
                        "waiting",
                        Map.of("seconds", seconds, "for", words),
                        "%4d s  %s".formatted(seconds, words));
            }
            shown = words;
            ready = all.stream().allMatch(Readiness::ready);
            nodes.forEach(this::requireAlive);
            if (seconds > START_TIMEOUT.toSeconds()) {
                throw new DemoException("not ready yet; each node's node.log has the reason");
            }
            stopRequested.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private String describe(List<Readiness> all) {
        List<String> words = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            words.add(nodes.get(i).replica() + " " + all.get(i).description());
        }
        return String.join(", ", words);
    }

    private void requireAlive(DemoNode node) {
        if (node.alive() || stopRequested.getCount() == 0) return;
        throw new DemoException(
                node.replica()
                        + " exited; its last log line: "
                        + node.lastLine()
                        + " ("
                        + node.log()
                        + ")");
    }

    private void watch(DemoNode node) {
        node.onExit().thenRunAsync(() -> onNodeExit(node), events);
    }

    private void onNodeExit(DemoNode node) {
        if (stopRequested.getCount() == 0) return;
        printWithTime(
                "ended",
                details(node),
                "%s (pid %d) ended %s; it is started again in %d s"
                        .formatted(
                                node.replica(), node.pid(), node.describeExit(), RESTART_SECONDS));
        events.schedule(() -> restart(node), RESTART_SECONDS, TimeUnit.SECONDS);
    }

    private void restart(DemoNode node) {
        start(node);
        if (!node.alive()) return;
        printWithTime(
                "restarted",
                details(node),
                "%s is started again, pid %d".formatted(node.replica(), node.pid()));
        watch(node);
    }

    /** Reports a leader change. */
    private void observe() {
        try {
            Optional<Leadership> now = currentLeadership();
            if (now.isEmpty() || now.equals(leadership)) return;
            leadership = now;
            String leader = now.get().replica();
            long epoch = now.get().epoch();
            printWithTime(
                    "leader",
                    Map.of("replica", leader, "epoch", epoch),
                    "%s is now the leader, in epoch %d".formatted(leader, epoch));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The leader with the highest epoch that any node reports. An isolated node may be stale. */
    private Optional<Leadership> currentLeadership() throws InterruptedException {
        Optional<Leadership> newest = Optional.empty();
        for (DemoNode node : nodes) {
            Optional<Leadership> reported = probe.leadership(node);
            long epoch = newest.map(Leadership::epoch).orElse(-1L);
            if (reported.isPresent() && reported.get().epoch() > epoch) newest = reported;
        }
        return newest;
    }

    private static Map<String, ?> details(DemoNode node) {
        return Map.of("replica", node.replica(), "pid", node.pid());
    }

    private void printWithTime(String event, Map<String, ?> details, String words) {
        String now =
                LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS).toString();
        out.print(event, details, now + "  " + words);
    }

    /** Stops every node and every database. The first caller does it, and the others wait. */
    private synchronized void stop() {
        if (stopped) return;
        stopped = true;
        stopRequested.countDown();
        events.shutdownNow();
        out.print("stopping", Map.of(), "stopping");
        nodes.forEach(DemoNode::requestStop);
        for (DemoNode node : nodes) node.awaitStop(STOP_TIMEOUT);
        DemoAddresses.remove(settings.directory());
        out.print("stopped", Map.of(), "all stopped");
    }
}
