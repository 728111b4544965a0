package io.ringfence.entity.internal.client;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.entity.internal.EntityQuery.Scan.Form;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.EntityReply.Page;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.protocol.Rejection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The scans and counts of a {@link KindClient}. Thread-safe.
 *
 * @param readers decodes the pages. On the thread that delivers a page, that would delay the actors
 *     and the outcomes of other requests
 */
record KindScans<S>(Kind<S, ?, ?, ?> kind, MergedPages pages, Executor readers) {
    /**
     * Without a consumer for unreadable keys, such a key at the start of the page rejects the scan.
     */
    CompletionStage<Outcome<SortedMap<String, S>>> scan(
            String prefix,
            String after,
            int limit,
            Deadline deadline,
            Optional<Consumer<String>> unreadable) {
        SortedMap<String, S> states = new TreeMap<>();
        return new Pass(
                        this,
                        prefix,
                        limit,
                        Form.STATES,
                        deadline,
                        page -> decode(page, states, unreadable))
                .from(after)
                .thenApply(
                        outcome -> outcome.map(last -> Collections.unmodifiableSortedMap(states)));
    }

    /**
     * A page ends before an unreadable state, so that each is reported once. Returns whether to
     * read on.
     */
    private boolean decode(
            Page page, SortedMap<String, S> states, Optional<Consumer<String>> unreadable) {
        for (Page.Item item : page.items()) {
            String id = EntityIds.of(kind.name(), item.key());
            try {
                states.put(
                        item.key(), kind.received(new EntityReply.State(id, item.value(), false)));
            } catch (RuntimeException e) {
                if (!states.isEmpty()) break;
                unreadable.orElseThrow(() -> cannotRead(id, e)).accept(item.key());
            }
        }
        return states.isEmpty();
    }

    private static IllegalArgumentException cannotRead(String id, RuntimeException cause) {
        return new IllegalArgumentException(
                ("the scan cannot read the entity %s: continue after its key, or repair it with"
                                + " ringfence entity replace (%s)")
                        .formatted(id, FailureText.part(cause)));
    }

    CompletionStage<Outcome<Long>> count(String prefix, Deadline deadline) {
        AtomicLong count = new AtomicLong();
        Predicate<Page> adding =
                page -> {
                    count.addAndGet(page.items().size());
                    return true;
                };
        return new Pass(this, prefix, Integer.MAX_VALUE, Form.KEYS, deadline, adding)
                .from("")
                .thenApply(outcome -> outcome.map(last -> count.get()));
    }

    /** Reads pages up to the last one, or until the reader returns false. */
    private record Pass(
            KindScans<?> scans,
            String prefix,
            int limit,
            Form form,
            Deadline deadline,
            Predicate<Page> reader) {
        CompletionStage<Outcome<Page>> from(String after) {
            CompletableFuture<Outcome<Page>> result = new CompletableFuture<>();
            read(after, result);
            return result;
        }

        /** Nested stages would grow with the number of pages. */
        private void read(String after, CompletableFuture<Outcome<Page>> result) {
            scans.pages
                    .read(prefix, after, limit, form, deadline)
                    .thenAcceptAsync(
                            outcome -> {
                                try {
                                    if (outcome instanceof Outcome.Done<Page> done
                                            && reader.test(done.result())
                                            && done.result().more()) {
                                        read(done.result().lastKey(), result);
                                    } else {
                                        result.complete(outcome);
                                    }
                                } catch (Throwable e) {
                                    result.complete(
                                            new Outcome.Rejected<>(
                                                    new Rejection.Failed(FailureText.of(e))));
                                }
                            },
                            scans.readers);
        }
    }
}
