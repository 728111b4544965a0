package io.ringfence.requests;

import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.CapturedLog;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.GroupClient;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.internal.client.SlowCallLog;
import io.ringfence.protocol.Index;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Application code that blocks, on a node whose groups share one thread. */
class BlockingCallbackTest {
    @AutoClose
    private static final CapturedLog LOG = new CapturedLog(SlowCallLog.class.getName(), Level.WARN);

    private static final Codec<String, Long> CODEC = new Counter().codec();

    private static volatile CompletableFuture<Void> machineGate;
    private static TestNode node;
    private static GroupHandle<String, Long> slow;

    @BeforeAll
    static void start() {
        Config settings =
                ConfigFactory.parseString(
                                """
                                ringfence.profile = default
                                ringfence.leader.check-quorum = 10 s
                                ringfence.dispatcher.fork-join-executor.parallelism-max = 1
                                ringfence.snapshots.every-entries = 1000
                                """)
                        .withFallback(Disk.empty().journal("slow", "r1"));
        Counter counter = new Counter(false, state -> state, sum -> blockIf(sum < 0, sum));
        node = TestNode.start("r1", Disk.empty(), counter, settings, "r1");
        slow = Ringfence.get(node.system()).init(Group.of("slow", new Slow()).withVoters("r1"));
        node.join(node).done("1");
        assertDone(slow.submit("nothing", TIMEOUT));
    }

    @BeforeEach
    void closeGate() {
        machineGate = new CompletableFuture<>();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static long blockIf(boolean blocks, long result) {
        if (blocks) machineGate.join();
        return result;
    }

    /** Blocks in the method that the command names. */
    private static final class Slow implements EventSourced<Long, String, String, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<String, Long> decide(Long state, Context context, String command) {
            return Decision.persist(command, blockIf(command.equals("decide"), state));
        }

        @Override
        public Long apply(Long state, String event) {
            return state + 1;
        }

        @Override
        public Long query(Long state, Context context, String query) {
            return blockIf(query.equals("query"), state);
        }
    }

    private static void assertDone(CompletionStage<? extends Outcome<?>> outcome) {
        assertThat(outcome).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Done.class);
    }

    private static GroupClient<String, Long> service() {
        return RingfenceClient.get(node.system()).group("counter", CODEC);
    }

    static Stream<Named<Supplier<CompletionStage<?>>>> stages() {
        Duration brief = Duration.ofMillis(50);
        Map<String, Supplier<CompletionStage<?>>> stages = new LinkedHashMap<>();
        stages.put("submit", () -> node.group().submit("1", TIMEOUT));
        stages.put("query", () -> node.group().query("get", TIMEOUT));
        stages.put("session", () -> node.group().session().submit("1", TIMEOUT));
        stages.put("session timeout", () -> node.group().session().submit("0", Duration.ZERO));
        stages.put("watch", () -> node.group().changes("get", Index.of(1), TIMEOUT));
        stages.put("status", () -> node.group().status());
        stages.put("cluster", () -> node.group().cluster());
        stages.put("transfer", () -> node.group().transfer("r1", TIMEOUT));
        stages.put("backup", () -> node.group().backup(Index.of(1_000_000), brief));
        stages.put("service", () -> service().submit("1", TIMEOUT));
        return stages.entrySet().stream().map(e -> Named.of(e.getKey(), e.getValue()));
    }

    /** Returns the thread of a callback that is blocked now, until the wait is over. */
    private static Thread block(Supplier<CompletionStage<?>> request, Runnable wait) {
        Thread test = Thread.currentThread();
        while (true) {
            CompletableFuture<Thread> entered = new CompletableFuture<>();
            request.get()
                    .thenRun(
                            () -> {
                                entered.complete(Thread.currentThread());
                                if (!Thread.currentThread().equals(test)) wait.run();
                            });
            assertThat(entered).succeedsWithin(TIMEOUT);
            // A stage that is complete already runs its callback on the caller's thread.
            if (!entered.join().equals(test)) return entered.join();
        }
    }

    @ParameterizedTest
    @MethodSource("stages")
    void othersAreServedWhileACallbackBlocks(Supplier<CompletionStage<?>> request) {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        try {
            block(request, gate::join);
            assertOthersAreServed();
        } finally {
            gate.complete(null);
        }
    }

    private static void assertOthersAreServed() {
        assertDone(slow.submit("nothing", TIMEOUT));
        assertDone(node.group().submit("1", TIMEOUT));
        assertDone(service().query("get", TIMEOUT));
        assertThat(node.group().status()).succeedsWithin(TIMEOUT);
    }

    /** The dispatcher replaces a thread that joins, but none that waits for a semaphore. */
    @Test
    void afterOneCallbackHasBlockedNoneHoldsAThreadOfTheDispatcher() {
        aCallbackCanWaitForAnotherOutcome();
        Semaphore gate = new Semaphore(0);
        try {
            block(() -> node.group().submit("1", TIMEOUT), gate::acquireUninterruptibly);
            assertOthersAreServed();
        } finally {
            gate.release();
        }
    }

    @Test
    void aCallbackCanWaitForAnotherOutcome() {
        CompletableFuture<Outcome<Long>> second = new CompletableFuture<>();
        block(() -> node.group().submit("1", TIMEOUT), () -> second.complete(node.submit("1")));
        assertDone(second);
    }

    @Test
    void theLogHasTheStackOfABlockedCallback() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        try {
            Thread blocked = block(() -> slow.submit("nothing", TIMEOUT), gate::join);
            awaitLine("group slow: a callback on an outcome", blocked.getName(), "lambda$block");
        } finally {
            gate.complete(null);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"decide", "query"})
    void theLogHasTheStackOfASlowEventSourcedMachine(String call) {
        var outcome = call.equals("query") ? slow.query(call, TIMEOUT) : slow.submit(call, TIMEOUT);
        try {
            awaitLine("group slow: " + call + " has not returned", "Slow." + call);
        } finally {
            machineGate.complete(null);
        }
        assertDone(outcome);
    }

    @Test
    void theLogHasTheStackOfASlowApply() {
        var outcome = node.group().submit("-1000", TIMEOUT);
        try {
            awaitLine("group counter: apply has not returned", "Counter.apply");
        } finally {
            machineGate.complete(null);
        }
        assertDone(outcome);
        node.done("1000");
    }

    @Test
    void aSlowCallIsLoggedOnceAMinute() {
        AtomicLong nanos = new AtomicLong();
        SlowCallLog log = new SlowCallLog("limited", 1_000, nanos::get);
        log.running(Thread.currentThread(), "apply", 750);
        for (long second = 1; second <= 61; second++) {
            nanos.set(Duration.ofSeconds(second).toNanos());
            log.running(Thread.currentThread(), "apply", second * 1_000);
        }
        assertThat(LOG.lines())
                .filteredOn(line -> line.startsWith("group limited"))
                .satisfiesExactly(
                        first -> assertThat(first).contains("after 1000 ms"),
                        second -> assertThat(second).contains("after 61000 ms"));
    }

    private static void awaitLine(String... parts) {
        node.await(
                () -> assertThat(LOG.lines()).anySatisfy(line -> assertThat(line).contains(parts)));
    }
}
