package io.ringfence.internal.replica.inspect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.FailureText;
import io.ringfence.internal.replica.table.HistoryPage;
import io.ringfence.internal.replica.table.TableDefinition;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Shows an entity from the history of a table. Any node that has the table can. Thread-safe. */
public record Timeline(TableDefinition<?> table) {
    private static final int WAITING_MAX = 8;

    /** Not the inspector's thread, so that a database that hangs holds up no other list. */
    private static final ThreadPoolExecutor THREADS =
            new ThreadPoolExecutor(
                    2,
                    2,
                    10,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(WAITING_MAX),
                    new DaemonThreads("ringfence-timeline"),
                    (work, full) -> {
                        throw new RejectedExecutionException(
                                "too many timelines are waiting for their database");
                    });

    static {
        THREADS.allowCoreThreadTimeOut(true);
    }

    /** The name of the history in the database. */
    public String source() {
        return table.name() + TableDefinition.HISTORY;
    }

    /**
     * Fails with an {@link IllegalStateException} if the database fails, or takes too long.
     *
     * @param id of the entity
     * @throws RejectedExecutionException if too many timelines are waiting
     */
    public CompletionStage<ObjectNode> read(String id, Page page, Duration within) {
        CompletableFuture<ObjectNode> result = new CompletableFuture<>();
        Runnable work =
                () -> {
                    try {
                        result.complete(list(id, page, within));
                    } catch (RuntimeException e) {
                        result.completeExceptionally(e);
                    }
                };
        THREADS.execute(work);
        return result.orTimeout(within.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(
                        failure -> {
                            THREADS.remove(work);
                            throw unavailable(failure, within);
                        });
    }

    private IllegalStateException unavailable(Throwable failure, Duration within) {
        String why =
                failure instanceof TimeoutException
                        ? "no response within " + within.toMillis() + " ms"
                        : FailureText.message(failure);
        return new IllegalStateException(
                "the table %s cannot be read now, so check its database: %s"
                        .formatted(source(), why),
                failure);
    }

    private ObjectNode list(String id, Page page, Duration within) {
        int rowsMax = page.search().isBlank() ? page.limit() : Page.LIMIT_MAX;
        HistoryPage read =
                HistoryPage.read(table, id, page.from().orElse(Long.MAX_VALUE), rowsMax, within);
        Iterator<HistoryPage.Row> rest = read.rows().iterator();
        ObjectNode result = page.of(rest, row -> new Page.Item(row.json(), List.of(), 0), n -> n);
        if (rest.hasNext()) result.put("next", rest.next().id());
        else read.next().ifPresent(next -> result.put("next", next));
        return result.put("entity", id)
                .put("table", source())
                .put("retentionMillis", table.history().orElseThrow().toMillis())
                .put("at", read.at().map(EntryId::toString).orElse(null));
    }
}
