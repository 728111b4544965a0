package io.ringfence.entity.internal;

import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Submits the batches of the imports into one group, at an {@link ImportPace}. Not thread-safe. */
public final class Importer {
    /** A large state counts as one command for each this many characters. */
    private static final int COMMAND_CHARS = 512;

    /** A batch that is slow ends early, so that its sender can show progress. */
    private static final Duration BATCH_TIME = Duration.ofSeconds(1);

    /** A batch after such a pause belongs to another import. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /**
     * What became of a batch.
     *
     * @param done how many of its first commands are applied. Some later ones may be too
     * @param changed how many of those have stored a state
     * @param failure the outcome of the next command, if it was submitted
     */
    public record Result(int done, int changed, Optional<Outcome<?>> failure) {}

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
            Iterator<Repair.Import> commands, Map<String, String> metadata, Deadline deadline) {
        if (paceEnd.isOver()) pace = new ImportPace(partitions, System.nanoTime());
        Batch batch = new Batch(commands, metadata, deadline);
        try {
            return batch.run();
        } finally {
            paceEnd = Deadline.after(PAUSE);
        }
    }

    private final class Batch {
        private final Iterator<Repair.Import> commands;
        private final Map<String, String> metadata;
        private final Deadline deadline;
        private final Queue<Sent> sent = new ArrayDeque<>();
        private final Set<String> ids = new HashSet<>();
        private int weight;
        private int done;
        private int changed;
        private Optional<Outcome<?>> failure = Optional.empty();

        Batch(Iterator<Repair.Import> commands, Map<String, String> metadata, Deadline deadline) {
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
                    fill(ImportPace.WINDOW_ALONE);
                    if (!sent.isEmpty()) settleFirst();
                }
            } while (hasMore() && !end.isOver());
            settleAll();
            return new Result(done, changed, failure);
        }

        private void runRound() {
            settleAll();
            if (!hasMore()) return;
            long begun = System.nanoTime();
            fill(pace.round());
            settleAll();
            LockSupport.parkNanos(pace.afterRound(System.nanoTime() - begun));
        }

        private boolean hasMore() {
            return failure.isEmpty() && commands.hasNext();
        }

        private void fill(int window) {
            while (weight < window && hasMore()) {
                Repair.Import command = commands.next();
                // A retry could reverse two commands for one key.
                while (ids.contains(command.id())) settleFirst();
                if (failure.isPresent()) return;
                int own = 1 + command.json().length() / COMMAND_CHARS;
                var outcome =
                        group.submit(command, metadata, deadline.left())
                                .thenApply(each -> noted(command, each));
                sent.add(new Sent(command.id(), own, outcome.toCompletableFuture()));
                ids.add(command.id());
                weight += own;
            }
        }

        /**
         * In the order of the outcomes, so that a retried command leaves no gap among the entries.
         */
        private Outcome<EntityReply> noted(Repair command, Outcome<EntityReply> outcome) {
            if (outcome instanceof Outcome.Done<EntityReply> applied) {
                pace.onEntry(
                        Partition.of(command.id(), partitions),
                        applied.at().index().value(),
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
                done++;
                if (((EntityReply.Repaired) applied.result()).changed()) changed++;
            } else {
                failure = Optional.of(outcome);
            }
        }
    }
}
