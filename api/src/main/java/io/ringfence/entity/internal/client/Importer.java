package io.ringfence.entity.internal.client;

import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Repair;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Submits batches of repairs to one group, at an {@link ImportPace}. Not thread-safe. */
public final class Importer {
    /** A large state counts as one command for each this many characters. */
    private static final int COMMAND_CHARS = 512;

    /** A timer counts as this many characters of a state. */
    private static final int TIMER_CHARS = 64;

    /** A batch that is slow ends early, so that its sender can show progress. */
    private static final Duration BATCH_TIME = Duration.ofSeconds(1);

    /** A batch after such a pause belongs to another import. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /**
     * What became of a batch.
     *
     * @param done how many of its first commands are applied. Some later ones may be too
     * @param changed how many of those have changed their entity
     * @param skipped those of them whose digests do not match
     * @param failure the outcome of the next command, if it was submitted
     */
    public record Result(
            int done, int changed, List<Skipped> skipped, Optional<Outcome<?>> failure) {}

    /**
     * A line whose entity has changed or gone since its export.
     *
     * @param before how many commands of the batch precede its own
     */
    public record Skipped(int before, String id, boolean exists) {}

    private record Sent(String id, int weight, CompletableFuture<Outcome<EntityReply>> outcome) {}

    private final PartitionedClient<Object, EntityReply> group;
    private final int partitions;
    private ImportPace pace;
    private Deadline paceEnd = Deadline.after(Duration.ZERO);

    public Importer(PartitionedClient<Object, EntityReply> group, int partitions) {
        this.group = group;
        this.partitions = partitions;
    }

    /** Blocks until each command that it has submitted has its outcome. */
    public Result submit(
            Iterator<? extends Repair> commands, Map<String, String> metadata, Deadline deadline) {
        if (paceEnd.isOver()) pace = new ImportPace(partitions, System.nanoTime());
        Batch batch = new Batch(commands, metadata, deadline);
        try {
            return batch.run();
        } finally {
            paceEnd = Deadline.after(PAUSE);
        }
    }

    /** The thread that {@link #submit} may block. It stops when it has no work. */
    public static Executor newThread() {
        return new ThreadPoolExecutor(
                0,
                1,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DaemonThreads("ringfence-import"));
    }

    static int weight(Repair command) {
        if (!(command instanceof Repair.Import line)) return 1;
        int chars = line.state().map(state -> state.json().length()).orElse(0);
        int timers = line.timers().map(Map::size).orElse(0);
        return 1 + (chars + timers * TIMER_CHARS) / COMMAND_CHARS;
    }

    private final class Batch {
        private final Iterator<? extends Repair> commands;
        private final Map<String, String> metadata;
        private final Deadline deadline;
        private final Queue<Sent> sent = new ArrayDeque<>();
        private final Set<String> ids = new HashSet<>();
        private final List<Skipped> skipped = new ArrayList<>();
        private final Queue<Repair> parsed = new ArrayDeque<>();
        private int parsedWeight;
        private volatile long lastOutcomeNanos;
        private int weight;
        private int done;
        private int changed;
        private Optional<Outcome<?>> failure = Optional.empty();

        Batch(
                Iterator<? extends Repair> commands,
                Map<String, String> metadata,
                Deadline deadline) {
            this.commands = commands;
            this.metadata = metadata;
            this.deadline = deadline;
        }

        Result run() {
            Duration half = deadline.left().dividedBy(2);
            Deadline end = Deadline.after(half.compareTo(BATCH_TIME) < 0 ? half : BATCH_TIME);
            do {
                if (pace.yields(System.nanoTime())) {
                    runRound();
                } else {
                    while (hasMore() && weight < ImportPace.WINDOW_ALONE) submitNext();
                    if (!sent.isEmpty()) settleFirst();
                }
            } while (hasMore() && !end.isOver());
            settleAll();
            return new Result(done, changed, skipped, failure);
        }

        /** Its lines are parsed during the previous round, so its commands share few commits. */
        private void runRound() {
            settleAll();
            if (!hasMore()) return;
            int window = pace.round();
            parseAhead(window);
            long begun = System.nanoTime();
            do {
                submitNext();
            } while (hasMore() && weight + weight(parsed.element()) <= window);
            int size = weight;
            parseAhead(window);
            settleAll();
            long restNanos = pace.afterRound(size, lastOutcomeNanos - begun);
            LockSupport.parkNanos(lastOutcomeNanos + restNanos - System.nanoTime());
        }

        private void parseAhead(int window) {
            while (parsedWeight < window && commands.hasNext()) {
                Repair command = commands.next();
                parsed.add(command);
                parsedWeight += weight(command);
            }
        }

        private boolean hasMore() {
            if (failure.isPresent()) return false;
            parseAhead(1);
            return !parsed.isEmpty();
        }

        private void submitNext() {
            Repair command = parsed.remove();
            int own = weight(command);
            parsedWeight -= own;
            // A retry could reverse two commands for one key.
            while (ids.contains(command.id())) settleFirst();
            if (failure.isPresent()) return;
            var outcome =
                    group.submit(command, metadata, deadline.left())
                            .thenApply(each -> noted(command, each));
            sent.add(new Sent(command.id(), own, outcome.toCompletableFuture()));
            ids.add(command.id());
            weight += own;
        }

        /**
         * In the order of the outcomes, so that a retried command leaves no gap among the entries.
         */
        private Outcome<EntityReply> noted(Repair command, Outcome<EntityReply> outcome) {
            lastOutcomeNanos = System.nanoTime();
            if (outcome instanceof Outcome.Done<EntityReply> applied) {
                pace.onEntry(
                        Partition.of(command.id(), partitions),
                        applied.at().index().value(),
                        weight(command),
                        System.nanoTime());
            }
            return outcome;
        }

        private void settleAll() {
            while (!sent.isEmpty()) settleFirst();
        }

        private void settleFirst() {
            Sent first = sent.remove();
            Outcome<EntityReply> outcome = first.outcome().join();
            ids.remove(first.id());
            weight -= first.weight();
            if (failure.isPresent()) return;
            if (outcome instanceof Outcome.Done<EntityReply> applied) {
                count(first.id(), (EntityReply.Repaired) applied.result());
            } else {
                failure = Optional.of(outcome);
            }
        }

        private void count(String id, EntityReply.Repaired result) {
            switch (result) {
                case UNCHANGED -> {}
                case CHANGED -> changed++;
                case STALE -> skipped.add(new Skipped(done, id, true));
                case GONE -> skipped.add(new Skipped(done, id, false));
            }
            done++;
        }
    }
}
