package io.ringfence.sample;

import io.ringfence.Group;
import io.ringfence.Ledger;
import io.ringfence.Ledger.Command;
import io.ringfence.Ledger.Totals;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/** An application with a partitioned {@link Ledger}. */
public final class LedgerNode {
    private static final Duration WITHIN = Duration.ofMinutes(4);
    private static final int ACCOUNTS = 40;
    private static final String REPAIRED = "ledger.repaired";

    /** How long the clients keep their full pace after a test has asked for their progress. */
    private static final Duration FULL_PACE = Duration.ofSeconds(1);

    /** At other times, a client uses one of this many turns. */
    private static final int RELAXED_TURNS = Integer.getInteger("ledger.relaxed-turns", 1);

    private final PartitionedClient<Command, Totals> ledger;
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private final AtomicLong rejected = new AtomicLong();
    private final Semaphore halted = new Semaphore(0);
    private volatile int clients;
    private volatile Executor afterAPause;
    private volatile boolean halting;
    private volatile long awaitedNanos;

    private LedgerNode(PartitionedClient<Command, Totals> ledger) {
        this.ledger = ledger;
    }

    public static void main(String[] arguments) throws InterruptedException, IOException {
        Ledger machine = new Ledger();
        SampleNode node = SampleNode.of(arguments);
        var group = node.placed(Group.of("ledger", machine));
        Outbox<Ledger.Event, Command> credits =
                Outbox.each(
                        Ledger.CREDITS,
                        DeliveryPolicy.DEFAULT.withAttempts(1),
                        LedgerNode::deliver);
        var host = node.setup(group).withOutbox(machine, credits).start();
        node.serve(host, new LedgerNode(host.partitioned(group))::respond);
    }

    private static Optional<Command> deliver(Published<Ledger.Event> credit) throws IOException {
        // The record's own text differs between builds.
        List<?> parts = List.of(credit.key(), credit.time(), credit.event(), credit.metadata());
        System.out.println("attempted " + parts);
        if (!Boolean.getBoolean(REPAIRED)) throw new IOException("the receiver is broken");
        return Optional.empty();
    }

    private Object respond(String[] words) throws InterruptedException {
        return switch (words[0]) {
            case "fill" -> fill(Integer.parseInt(words[1]));
            case "transfer" -> startTransfers(Integer.parseInt(words[1]), Long.parseLong(words[2]));
            case "send" -> submit(new Ledger.Transfer(words[1], words[2], 1)).map(any -> true);
            case "note" -> submit(new Ledger.Note(words[1], "text")).map(any -> true);
            case "done" -> progress();
            case "halt" -> halt();
            case "totals" -> totals();
            case "repair" -> System.setProperty(REPAIRED, "true");
            case "heap" -> liveBytes();
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    /** Stores that many MiB. */
    private int fill(int mebibytes) {
        for (int n = 0; n < mebibytes * 32; n++) {
            submit(new Ledger.Note("n" + n, "x".repeat(32 << 10))).orElseThrow();
        }
        return mebibytes;
    }

    private Outcome<Totals> submit(Command command) {
        return ledger.submit(command, WITHIN).toCompletableFuture().join();
    }

    private int startTransfers(int count, long pauseMillis) {
        afterAPause = CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS);
        clients = count;
        halting = false;
        for (int client = 0; client < clients; client++) next();
        return clients;
    }

    private long progress() {
        awaitedNanos = System.nanoTime();
        return done.get();
    }

    private void next() {
        if (halting) {
            halted.release();
            return;
        }
        RandomGenerator random = ThreadLocalRandom.current();
        boolean awaited = System.nanoTime() - awaitedNanos < FULL_PACE.toNanos();
        if (!awaited && random.nextInt(RELAXED_TURNS) > 0) {
            afterAPause.execute(this::next);
            return;
        }
        Command transfer =
                new Ledger.Transfer(
                        "a" + random.nextInt(ACCOUNTS),
                        "a" + random.nextInt(ACCOUNTS),
                        1 + random.nextInt(1_000));
        ledger.submit(transfer, WITHIN)
                .thenAccept(
                        outcome -> {
                            if (outcome instanceof Outcome.Done) done.incrementAndGet();
                            if (outcome instanceof Outcome.Unknown) unknown.incrementAndGet();
                            if (outcome instanceof Outcome.Rejected) rejected.incrementAndGet();
                            afterAPause.execute(this::next);
                        });
    }

    /** Counts the transfers since the last halt: done, of unknown outcome, and rejected. */
    private List<Long> halt() throws InterruptedException {
        halting = true;
        halted.acquire(clients);
        return List.of(done.getAndSet(0), unknown.getAndSet(0), rejected.getAndSet(0));
    }

    private List<Long> totals() {
        Totals all =
                ledger.queryAll(new Ledger.Read(""), WITHIN).toCompletableFuture().join().stream()
                        .map(Outcome::orElseThrow)
                        .reduce(Totals.NONE, Totals::plus);
        return List.of(all.cents(), all.sent(), all.received(), all.disordered());
    }

    private static long liveBytes() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }
}
