package carts;

import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Source;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.ImportedEntity;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Imports the carts from the old journal, and compares each with what Ringfence then returns. */
final class Copy {
    private static final int PAGE = 10_000;

    private final OldJournal journal;
    private final EntityClient<Cart, ?, ?> carts;
    private final ActorSystem<?> system;
    private final Consumer<String> progress;
    private long copiedOrdering;

    Copy(
            OldJournal journal,
            EntityClient<Cart, ?, ?> carts,
            ActorSystem<?> system,
            Consumer<String> progress) {
        this.journal = journal;
        this.carts = carts;
        this.system = system;
        this.progress = progress;
    }

    /** Copies all carts, and checks that Ringfence has no others, as it may after a rehearsal. */
    void all() throws SQLException, InterruptedException {
        int copied = changes();
        long found = Carts.result(carts.count("", Duration.ofMinutes(10)));
        if (found != copied) {
            throw new IllegalStateException(
                    "the journal has %d carts, but Ringfence has %d: start with empty replicas"
                            .formatted(copied, found));
        }
    }

    /** Copies the carts that have changed since the last call, and returns their number. */
    int changes() throws SQLException, InterruptedException {
        long upTo = journal.settledOrdering();
        List<String> ids = journal.changed(copiedOrdering, upTo);
        for (int from = 0; from < ids.size(); from += PAGE) {
            int to = Math.min(from + PAGE, ids.size());
            importAndCompare(journal.recover(ids.subList(from, to)));
            progress.accept("copied and compared %d of %d carts".formatted(to, ids.size()));
        }
        copiedOrdering = upTo;
        return ids.size();
    }

    /** An import replaces a cart only if its sequence number is higher, so it can be repeated. */
    private void importAndCompare(List<ImportedEntity<Cart>> page) {
        Source.from(page).via(carts.importFlow()).run(system).toCompletableFuture().join();
        Source.from(page).mapAsync(256, this::compare).run(system).toCompletableFuture().join();
    }

    private CompletionStage<Cart> compare(ImportedEntity<Cart> old) {
        return carts.find(old.key(), Carts.WITHIN)
                .thenApply(
                        outcome -> {
                            Cart found = outcome.orElseThrow().orElse(null);
                            if (old.state().equals(found)) return found;
                            throw new IllegalStateException(
                                    "the cart %s is %s in the journal, but %s in Ringfence"
                                            .formatted(old.key(), old.state(), found));
                        });
    }
}
