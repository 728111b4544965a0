package io.ringfence.internal.node.calls;

import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.node.partition.PartitionsView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** How the thread of a {@link Purge} waits: until its deadline, and only while all nodes are up. */
final class PurgeWaits {
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofMillis(100);
    private static final int NAMED_MAX = 3;

    /** Ends a purge. The message is the reason. */
    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;

        Failure(String reason) {
            super(reason);
        }
    }

    private final Supplier<Optional<PartitionCalls>> current;
    private final Deadline end;
    private final BooleanSupplier cancelled;
    private volatile String awaited = "all replicas";
    private boolean changed;

    PurgeWaits(
            Supplier<Optional<PartitionCalls>> current, Deadline end, BooleanSupplier cancelled) {
        this.current = current;
        this.end = end;
        this.cancelled = cancelled;
    }

    /** For cleaning up after these waits have ended. */
    PurgeWaits anew(Duration within) {
        return new PurgeWaits(current, Deadline.after(within), () -> false);
    }

    PartitionCalls calls() {
        return current.get().orElseThrow(() -> new Failure("this node is starting or stopping"));
    }

    NodePartitions<?, ?> partitions() {
        return calls().partitions();
    }

    /** All nodes of the group. One without a replica may have had one. */
    List<String> nodes() {
        PartitionsView view = partitions().view();
        if (view.table().rows().isEmpty()) throw new Failure("the group has not started yet");
        List<String> all = List.copyOf(view.table().nodes().keySet());
        List<String> down = all.stream().filter(node -> !view.up().contains(node)).toList();
        if (down.isEmpty()) return all;
        throw new Failure(
                "a node that is down keeps its data: start or remove " + String.join(", ", down));
    }

    /** Thread-safe. */
    String progress() {
        return "waiting for " + awaited;
    }

    /** Thread-safe. */
    String awaited() {
        return awaited;
    }

    static String reason(Throwable failure) {
        return failure instanceof Failure ? failure.getMessage() : failure.toString();
    }

    <A> PartitionCalls.Answer<A> ask(
            String node, PartitionCalls.Parameters<A> call, Class<A> type, Duration within) {
        return get(calls().call(node, 0, call, type, within));
    }

    /** What to wait for after a call without a result. An upgrade takes too long for that. */
    static String report(PartitionCalls.Answer<?> failed) {
        if (failed.whyNot().equals(failed.node() + PartitionCalls.EARLIER_RELEASE)) {
            throw new Failure(failed.whyNot() + ": upgrade all nodes");
        }
        return "a report (" + failed.whyNot() + ")";
    }

    /** From here on a failure leaves the work incomplete, instead of undone. */
    void changing() {
        changed = true;
    }

    boolean hasChanged() {
        return changed;
    }

    void show(String what) {
        awaited = what;
    }

    /** Polls until nothing is missing. */
    void until(Supplier<List<String>> missing) {
        for (List<String> left = missing.get(); !left.isEmpty(); left = missing.get()) {
            int named = Math.min(left.size(), NAMED_MAX);
            String more = left.size() > named ? "; and " + (left.size() - named) + " more" : "";
            show(String.join("; ", left.subList(0, named)) + more);
            pause(POLL);
        }
    }

    /** Fails like a wait, if the work was cancelled or its time is over. */
    void requireTime() {
        get(CompletableFuture.completedFuture(null));
    }

    void pause(Duration time) {
        get(Callbacks.after(time));
    }

    <T> T get(CompletionStage<T> stage) {
        if (cancelled.getAsBoolean()) throw new Failure("it was cancelled");
        try {
            if (end.isOver()) throw new TimeoutException();
            return stage.toCompletableFuture().get(end.left().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new Failure(
                    "after %d s it was still %s".formatted(end.timeout().toSeconds(), progress()));
        } catch (ExecutionException e) {
            throw new Failure(e.getCause().toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure("it was interrupted");
        }
    }
}
