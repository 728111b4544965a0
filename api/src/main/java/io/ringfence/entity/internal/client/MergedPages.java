package io.ringfence.entity.internal.client;

import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.entity.internal.EntityQuery.Scan;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.EntityReply.Page;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Reads a page of one kind from each partition, and merges them. Thread-safe.
 *
 * @param stopped whether the host or the service has stopped for good
 */
public record MergedPages(
        String kind, PartitionedClient<Object, EntityReply> partitions, BooleanSupplier stopped) {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    /**
     * Retries what waiting can mend. The outcome has no entry, because each partition has its own.
     * Only the last page is empty.
     */
    public CompletionStage<Outcome<Page>> read(
            String prefix, String after, int limit, Scan.Form form, Deadline deadline) {
        try {
            Scan.check(kind, prefix, after, limit);
        } catch (IllegalArgumentException e) {
            return Requester.rejected(new Rejection.BadRequest(e.getMessage()));
        }
        CompletableFuture<Outcome<Page>> result = new CompletableFuture<>();
        attempt(
                (from, count) -> new Scan(kind, prefix, from, share(limit, count), count, form),
                after,
                limit,
                deadline,
                result);
        return result;
    }

    /** Keys are spread evenly, so a partition hardly ever has more of the page than this. */
    private static int share(int limit, int partitions) {
        double mean = (double) limit / partitions;
        return (int) Math.min(limit, mean + 4 * Math.sqrt(mean) + 16);
    }

    private void attempt(
            BiFunction<String, Integer, Scan> scan,
            String after,
            int limit,
            Deadline deadline,
            CompletableFuture<Outcome<Page>> result) {
        partitions
                .partitions(deadline.left())
                .thenCompose(
                        all -> partitions.queryAll(scan.apply(after, all.size()), deadline.left()))
                .thenApply(outcomes -> merged(outcomes, limit))
                .exceptionally(MergedPages::failed)
                .thenAccept(
                        outcome -> {
                            if (isTemporary(outcome)
                                    && deadline.left().compareTo(RETRY_PAUSE.multipliedBy(2)) > 0) {
                                Callbacks.after(RETRY_PAUSE)
                                        .thenRun(
                                                () ->
                                                        attempt(
                                                                scan, after, limit, deadline,
                                                                result));
                            } else if (outcome instanceof Outcome.Done<Page> done
                                    && done.result().more()
                                    && done.result().items().isEmpty()) {
                                attempt(scan, done.result().lastKey(), limit, deadline, result);
                            } else {
                                result.complete(outcome);
                            }
                        });
    }

    private static Outcome<Page> failed(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof NotDone e
                ? Requester.notDone(e.outcome())
                : new Outcome.Rejected<>(new Rejection.NotServing(FailureText.part(cause)));
    }

    private boolean isTemporary(Outcome<Page> outcome) {
        if (!(outcome instanceof Outcome.Rejected<Page> rejected) || stopped.getAsBoolean()) {
            return false;
        }
        Rejection why = rejected.rejection();
        return why instanceof Rejection.NotServing
                || (why instanceof Rejection.Overloaded && !why.awaitsUpgrade())
                || Partition.isMisrouted(why);
    }

    /** Ends at the last key up to which all partitions have read. */
    private static Outcome<Page> merged(List<Outcome<EntityReply>> outcomes, int limit) {
        List<Page.Item> items = new ArrayList<>();
        String end = null;
        for (Outcome<EntityReply> outcome : outcomes) {
            if (!(outcome instanceof Outcome.Done<EntityReply> done)) {
                return Requester.notDone(outcome);
            }
            Page own = (Page) done.result();
            items.addAll(own.items());
            if (own.more() && (end == null || own.lastKey().compareTo(end) < 0)) {
                end = own.lastKey();
            }
        }
        items.sort(Comparator.comparing(Page.Item::key));
        int size = Math.min(limit, items.size());
        while (end != null && size > 0 && items.get(size - 1).key().compareTo(end) > 0) size--;
        Page page =
                size == 0 && end != null
                        ? new Page(List.of(), true, end)
                        : new Page(items.subList(0, size), end != null || size < items.size());
        return new Outcome.Done<>(page, EntryId.ZERO);
    }
}
