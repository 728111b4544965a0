package carts;

import akka.cluster.sharding.typed.javadsl.EntityRef;
import akka.pattern.Patterns;
import akka.serialization.SerializationExtension;
import akka.stream.javadsl.Source;
import io.ringfence.HostedPartitions;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Outcome;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Moves the carts to Ringfence, or back. If its node dies during a pause, requests wait until you
 * run it again, on any node and in either direction.
 */
final class Switch {
    /** Catching up ends with a round of fewer carts than this, or after {@link #ROUNDS_MAX}. */
    private static final int FEW_CARTS = 100;

    private static final int ROUNDS_MAX = 10;

    private final Connection sql;
    private final ReplicaHost<?, ?> host;
    private final HostedPartitions<?, ?> group;
    private final Consumer<String> progress;

    private Switch(Connection sql, Node node, Consumer<String> progress) {
        this.sql = sql;
        this.host = node.host();
        this.group = host.partitioned(node.group());
        this.progress = progress;
    }

    /**
     * @param target {@code NEW} or {@code OLD}
     */
    static void to(Mode target, Node node, Consumer<String> progress)
            throws SQLException, InterruptedException {
        // The lock lasts as long as this connection, and only this connection changes the mode.
        try (Connection sql = DriverManager.getConnection(node.jdbcUrl())) {
            if (Sql.number(sql, "SELECT pg_try_advisory_lock(hashtext('cart_mode'))::int") == 0) {
                throw new IllegalStateException("another switch is running");
            }
            Switch run = new Switch(sql, node, progress);
            Mode serving = run.resume();
            try {
                if (serving == Mode.OLD && target == Mode.NEW) run.forward();
                if (serving == Mode.NEW && target == Mode.OLD) run.back();
            } catch (RuntimeException | SQLException e) {
                progress.accept("giving up: " + e.getMessage());
                run.resume();
                throw e;
            }
        }
    }

    /** Ends a pause that was left unfinished. The other system has not been written meanwhile. */
    private Mode resume() throws SQLException {
        Mode mode = Mode.read(sql).mode();
        Mode serving = mode == Mode.NEW || mode == Mode.LEAVING_NEW ? Mode.NEW : Mode.OLD;
        if (serving == Mode.NEW) results(group.unfreeze(Carts.WITHIN));
        if (serving != mode) enter(serving);
        return serving;
    }

    private void forward() throws SQLException, InterruptedException {
        results(group.unfreeze(Carts.WITHIN));
        var journal = new OldJournal(sql, SerializationExtension.get(host.system()));
        var copy = new Copy(journal, host.entities(NewCart.class), host.system(), progress);
        copy.all();
        for (int round = 0; round < ROUNDS_MAX; round++) {
            if (copy.changes() < FEW_CARTS) break;
        }

        pause(Mode.LEAVING_OLD);
        enter(Mode.FENCED);
        journal.awaitWritesInFlight(); // They may have passed the fence before it closed.
        copy.changes();
        enter(Mode.NEW);
    }

    private void back() throws SQLException, InterruptedException {
        awaitShards();
        Wait.until("the consumers lag by less than a second", () -> lagMillis() < 1_000);

        pause(Mode.LEAVING_NEW);
        // The fence of this side: it also rejects a node that has not noticed the pause.
        List<EntryId> frozenAt = results(group.freeze(Carts.WITHIN));
        Wait.until("the consumers have all events", () -> isDelivered(frozenAt));
        enter(Mode.OLD);
    }

    /** A node that does not confirm in time is left to the fence, which fails its writes. */
    private void pause(Mode leaving) throws SQLException, InterruptedException {
        enter(leaving);
        if (!Wait.atMost(Gate.MODE_AGE_MAX, () -> Gate.allClosed(sql))) {
            progress.accept("continuing without a node that has not confirmed the pause");
        }
    }

    private void enter(Mode mode) throws SQLException {
        mode.store(sql);
        progress.accept("the mode is " + mode);
    }

    /** After the loss of a node, its shards are unavailable until the cluster has downed it. */
    private void awaitShards() {
        progress.accept("checking that the old service's shards respond");
        var system = host.system();
        // Enough carts to reach every shard. A read stores nothing.
        Source.range(1, 300)
                .map(n -> OldCart.ref(system, "probe-" + n))
                .mapAsync(
                        16,
                        cart -> Patterns.retry(() -> probe(cart), 60, system.executionContext()))
                .run(system)
                .toCompletableFuture()
                .join();
    }

    private static CompletionStage<Cart> probe(EntityRef<OldCart.Command> cart) {
        return cart.ask(replyTo -> new OldCart.Get(0, replyTo), Duration.ofSeconds(1));
    }

    private long lagMillis() {
        return results(group.outboxes(Carts.WITHIN)).stream()
                .flatMap(List::stream)
                .filter(outbox -> !outbox.isRetention())
                .mapToLong(OutboxStatus::ageMillis)
                .max()
                .orElse(0);
    }

    /** A status from before the freeze, as a deposed leader may report it, does not count. */
    private boolean isDelivered(List<EntryId> frozenAt) {
        var partitions = group.outboxes(Carts.WITHIN).toCompletableFuture().join();
        for (int p = 0; p < partitions.size(); p++) {
            if (!(partitions.get(p) instanceof Outcome.Done<List<OutboxStatus>> done)
                    || done.at().compareTo(frozenAt.get(p)) < 0
                    || done.result().stream().anyMatch(o -> !o.isRetention() && o.events() > 0)) {
                return false;
            }
        }
        return true;
    }

    private static <T> List<T> results(CompletionStage<List<Outcome<T>>> outcomes) {
        return outcomes.toCompletableFuture().join().stream().map(Outcome::orElseThrow).toList();
    }
}
