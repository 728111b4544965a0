package io.ringfence.entity.internal.client;

import akka.NotUsed;
import akka.stream.ActorAttributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.DecisionEffects;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.entity.ImportProgress;
import io.ringfence.entity.ImportedEntity;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * One run of {@link io.ringfence.entity.EntityClient#importFlow}. The stream encodes the next batch
 * while a thread of this run submits the previous one, so no element waits for a timer.
 */
final class ImportFlow {
    /** About 4 MiB of JSON. The window drains after each batch, so a batch has many windows. */
    private static final int BATCH_WEIGHT = 8_192;

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

    /** The import fails once no element has become durable for this long. */
    private static final Duration OUTAGE = Duration.ofMinutes(1);

    /** A shorter attempt would report its timeout, and hide why the earlier ones have failed. */
    private static final Duration ATTEMPT_MIN = Duration.ofSeconds(2);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final PartitionedClient<Object, EntityReply> group;
    private final BooleanSupplier stopped;
    private final Executor thread = Importer.newThread();

    /** Null until a node has reported the number of partitions. */
    private Importer importer;

    private volatile ImportProgress progress = new ImportProgress(0, 0);
    private volatile boolean terminated;

    private ImportFlow(PartitionedClient<Object, EntityReply> group, BooleanSupplier stopped) {
        this.group = group;
        this.stopped = stopped;
    }

    /**
     * @param stopped whether the host or the service has stopped for good
     */
    static <S> Flow<ImportedEntity<S>, ImportProgress, NotUsed> of(
            Kind<S, ?, ?, ?> kind,
            PartitionedClient<Object, EntityReply> group,
            BooleanSupplier stopped) {
        return Flow.<ImportedEntity<S>, ImportProgress, NotUsed>fromMaterializer(
                        (materializer, attributes) -> new ImportFlow(group, stopped).flow(kind))
                .mapMaterializedValue(any -> NotUsed.getInstance());
    }

    private <S> Flow<ImportedEntity<S>, ImportProgress, NotUsed> flow(Kind<S, ?, ?, ?> kind) {
        return Flow.<ImportedEntity<S>>create()
                .map(entity -> command(kind, entity))
                .batchWeighted(
                        BATCH_WEIGHT,
                        command -> (long) Importer.weight(command),
                        first -> added(new ArrayList<>(), first),
                        ImportFlow::added)
                .mapAsync(1, this::start)
                // Only the interval and the end emit the totals.
                .filter(afterBatch -> false)
                .keepAlive(PROGRESS_INTERVAL, () -> progress)
                .concatLazy(Source.lazySingle(() -> progress))
                .watchTermination(
                        (none, termination) -> {
                            termination.whenComplete((done, failure) -> terminated = true);
                            return none;
                        })
                // A stream that resumes after failures would drop a whole batch in silence.
                .addAttributes(
                        ActorAttributes.withSupervisionStrategy(Supervision.getStoppingDecider()));
    }

    private static List<Repair> added(List<Repair> batch, Repair command) {
        batch.add(command);
        return batch;
    }

    private static <S> Repair command(Kind<S, ?, ?, ?> kind, ImportedEntity<S> entity) {
        try {
            String id = EntityIds.of(kind.name(), entity.key());
            SortedMap<String, Long> timers = new TreeMap<>();
            entity.timers().forEach((name, at) -> timers.put(name, DecisionEffects.millis(at)));
            Repair.Import.checkNames(id, timers);
            return new Repair.Import(
                    id,
                    Optional.of(kind.states().given(entity.state())),
                    Optional.of(timers),
                    Repair.Replaces.IF_LATER,
                    "",
                    entity.sequence());
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(cannotImport(entity.key()) + FailureText.part(e), e);
        }
    }

    private static String cannotImport(String key) {
        return "the entity " + ValueText.of(key) + " cannot be imported: ";
    }

    private CompletionStage<ImportProgress> start(List<Repair> batch) {
        CompletableFuture<ImportProgress> durable = new CompletableFuture<>();
        thread.execute(
                () -> {
                    try {
                        submit(batch);
                        durable.complete(progress);
                    } catch (Throwable e) {
                        durable.completeExceptionally(e);
                    }
                });
        return durable;
    }

    /** A command can be sent again after any outcome, because its repeat changes nothing. */
    private void submit(List<Repair> batch) {
        Deadline deadline = Deadline.after(OUTAGE);
        int done = 0;
        while (done < batch.size() && !terminated) {
            Importer.Result result = attempt(batch.subList(done, batch.size()), deadline);
            progress =
                    new ImportProgress(
                            progress.imported() + result.changed(),
                            progress.unchanged() + result.done() - result.changed());
            done += result.done();
            if (result.done() > 0) deadline = Deadline.after(OUTAGE);
            if (result.failure().isPresent()) {
                awaitRetry(batch.get(done), result.failure().get(), deadline);
            }
        }
    }

    private Importer.Result attempt(List<Repair> commands, Deadline deadline) {
        try {
            if (importer == null) {
                int count = group.partitions(deadline.left()).toCompletableFuture().join().size();
                importer = new Importer(group, count);
            }
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof NotDone cause)) throw e;
            return new Importer.Result(0, 0, List.of(), Optional.of(cause.outcome()));
        }
        return importer.submit(
                commands.stream().takeWhile(any -> !terminated).iterator(), Map.of(), deadline);
    }

    private void awaitRetry(Repair command, Outcome<?> failure, Deadline deadline) {
        boolean inTime = deadline.left().compareTo(ATTEMPT_MIN) > 0;
        if (isTemporary(failure) && inTime && !stopped.getAsBoolean()) {
            LockSupport.parkNanos(RETRY_NANOS);
            return;
        }
        NotDone cause = new NotDone(failure);
        throw new IllegalStateException(
                cannotImport(EntityIds.key(command.id())) + cause.getMessage() + remedy(failure),
                cause);
    }

    /** Akka's default frame takes less than an entity may have. */
    private static String remedy(Outcome<?> failure) {
        return failure instanceof Outcome.Rejected<?> o
                        && o.rejection() instanceof Rejection.TooLarge
                ? ". If the state is within the limit of an entity, import it on a node, or raise "
                        + SizeLimits.FRAME
                : "";
    }

    private static boolean isTemporary(Outcome<?> failure) {
        if (!(failure instanceof Outcome.Rejected<?> rejected)) return true;
        Rejection rejection = rejected.rejection();
        return rejection instanceof Rejection.NotServing
                || rejection instanceof Rejection.SessionExpired
                || (rejection instanceof Rejection.Overloaded && !rejection.full());
    }
}
