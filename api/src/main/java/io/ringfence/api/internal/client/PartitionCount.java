package io.ringfence.api.internal.client;

import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Learns the number of partitions from any replica of the placement table. Only a restore changes
 * the number, so it needs no leader. Thread-safe.
 */
final class PartitionCount {
    private static final Duration ATTEMPT = Duration.ofSeconds(1);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private final String group;
    private final Requester<?, ?> table;
    private final KnownGroups groups;

    /** The attempt that all callers share, or the one that succeeded. */
    private volatile CompletableFuture<Outcome<Integer>> attempt =
            CompletableFuture.completedFuture(notYet("it was not asked"));

    private Deadline nextCheck = Deadline.after(Duration.ZERO);

    /** The identity of the table when the number was last checked. */
    private volatile GroupIdentity checked = GroupIdentity.NONE;

    PartitionCount(String group, Requester<?, ?> table, KnownGroups groups) {
        this.groups = groups;
        this.group = group;
        this.table = table;
    }

    /** The number, or 1 until it is known. */
    int known() {
        return attempt.getNow(null) instanceof Outcome.Done<Integer> done ? done.result() : 1;
    }

    /** {@code Done} with the number, or {@code Rejected}. */
    CompletableFuture<Outcome<Integer>> within(Deadline deadline) {
        if (!Objects.equals(groups.of(group), checked)) onOtherGroup();
        CompletableFuture<Outcome<Integer>> known = attempt;
        if (known.getNow(null) instanceof Outcome.Done<Integer>) return known;
        Outcome<Integer> late = known.getNow(notYet("no node has responded"));
        return table.callbacks()
                .until(deadline, current().copy(), late)
                .thenCompose(
                        outcome ->
                                isWorthRetrying(outcome, deadline)
                                        ? within(deadline)
                                        : CompletableFuture.completedFuture(outcome));
    }

    /** A watch at the wrong partition would not be rejected, so requests wait for the number. */
    private synchronized void onOtherGroup() {
        GroupIdentity now = groups.of(group);
        if (now.supersedes(checked)) doubt(known());
        checked = now;
    }

    private boolean isWorthRetrying(Outcome<Integer> outcome, Deadline deadline) {
        return outcome instanceof Outcome.Rejected<Integer> rejected
                && rejected.rejection() instanceof Rejection.NotServing
                && !deadline.isOver()
                && !table.isTerminated();
    }

    private synchronized CompletableFuture<Outcome<Integer>> current() {
        if (attempt.isDone() && !(attempt.join() instanceof Outcome.Done<Integer>)) {
            attempt = query().thenCompose(this::paced).toCompletableFuture();
        }
        return attempt;
    }

    private CompletionStage<Outcome<Integer>> query() {
        return table.send(new Operation.Query(Partition.COUNT_QUERY, Consistency.LOCAL), ATTEMPT)
                .thenApply(this::count);
    }

    /**
     * Whether the group lacks that partition. A service may outlive the nodes, so this also checks
     * the number again, for a later call.
     */
    boolean lacks(int partition) {
        checkAgain();
        return attempt.getNow(null) instanceof Outcome.Done<Integer> done
                && partition >= done.result();
    }

    /** Makes all requests wait for the current number, unless that one has been replaced. */
    synchronized void doubt(int count) {
        if (attempt.getNow(null) instanceof Outcome.Done<Integer> done && done.result() == count) {
            attempt = query().thenCompose(this::paced).toCompletableFuture();
        }
    }

    private synchronized void checkAgain() {
        if (!nextCheck.isOver()) return;
        nextCheck = Deadline.after(ATTEMPT);
        query().thenAccept(
                        now -> {
                            if (now instanceof Outcome.Done<Integer>) {
                                attempt = CompletableFuture.completedFuture(now);
                            }
                        });
    }

    private CompletionStage<Outcome<Integer>> paced(Outcome<Integer> outcome) {
        if (outcome instanceof Outcome.Done<Integer>) {
            return CompletableFuture.completedFuture(outcome);
        }
        return table.callbacks()
                .deliver(Callbacks.after(RETRY_INTERVAL).thenApply(waited -> outcome));
    }

    private Outcome<Integer> count(Outcome<Payload> outcome) {
        if (outcome instanceof Outcome.Done<Payload> done && done.result().size() == 1) {
            int count = done.result().byteAt(0);
            return count == 0
                    ? notYet("not all initial nodes have started")
                    : new Outcome.Done<>(count, done.at());
        }
        if (outcome instanceof Outcome.Rejected<Payload> rejected
                && !(rejected.rejection() instanceof Rejection.Failed)) {
            return notYet(rejected.rejection().reason());
        }
        return new Outcome.Rejected<>(
                new Rejection.BadRequest(
                        "the group " + group + " has no partitions: use RingfenceClient.group"));
    }

    private static Outcome<Integer> notYet(String why) {
        return new Outcome.Rejected<>(
                new Rejection.NotServing("the number of partitions is not known yet: " + why));
    }
}
