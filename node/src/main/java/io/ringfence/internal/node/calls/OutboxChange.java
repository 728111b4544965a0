package io.ringfence.internal.node.calls;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.internal.node.calls.OperatorCall.Action;
import io.ringfence.internal.replica.delivery.DeliveryRun;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Accepts stopped outboxes, or retries or drops their dead letters, where there is anything to do.
 * The result has, for each outbox that is meant, the number of its dead letters or 1 for an
 * acceptance, and 0 if it needed nothing.
 *
 * @param outbox empty for all
 */
public record OutboxChange(Action action, Optional<String> outbox) {

    public static final OutboxChange ACCEPT_ALL = new OutboxChange(Action.ACCEPT, Optional.empty());

    /** Applies the change to one partition, from any node. */
    public CompletionStage<Outcome<Map<String, Long>>> in(
            PartitionCalls calls, int p, Deadline end) {
        return apply(
                calls.partitions().statuses().outboxes(p, end),
                name -> new OperatorCall(action, name, null, end.left().toMillis()).send(calls, p));
    }

    /** {@code change} is called with the name of each outbox that needs it. */
    public CompletionStage<Outcome<Map<String, Long>>> apply(
            CompletionStage<Outcome<List<OutboxStatus>>> outboxes,
            Function<String, CompletionStage<Outcome<EntryId>>> change) {
        return outboxes.thenCompose(
                read -> {
                    if (!(read instanceof Outcome.Done<List<OutboxStatus>> done)) {
                        return CompletableFuture.completedFuture(Requester.notDone(read));
                    }
                    Map<String, Long> work = work(done.result());
                    List<String> names =
                            work.keySet().stream().filter(name -> work.get(name) > 0).toList();
                    return PartitionRouter.all(names.size(), n -> change.apply(names.get(n)))
                            .thenApply(all -> unlessFailed(all, work, done.at()));
                });
    }

    private Map<String, Long> work(List<OutboxStatus> outboxes) {
        Map<String, Long> work = new TreeMap<>();
        for (OutboxStatus each : outboxes) {
            if (!outbox.orElse(each.name()).equals(each.name())) continue;
            // The read model of a rewound consumer has to be emptied first, so it needs its name.
            boolean resumes =
                    each.stopped()
                            .filter(why -> outbox.isPresent() || !why.equals(DeliveryRun.REWOUND))
                            .isPresent();
            long stops = resumes ? 1 : 0;
            work.put(each.name(), action == Action.ACCEPT ? stops : each.deadLetters());
        }
        return work;
    }

    private static Outcome<Map<String, Long>> unlessFailed(
            List<Outcome<EntryId>> changes, Map<String, Long> work, EntryId at) {
        for (Outcome<EntryId> each : changes) {
            if (each instanceof Outcome.Done<EntryId>) continue;
            // A rejection would say that nothing has changed.
            return each instanceof Outcome.Rejected<EntryId> rejected && changes.size() > 1
                    ? new Outcome.Unknown<>(rejected.rejection().reason())
                    : Requester.notDone(each);
        }
        return new Outcome.Done<>(work, at);
    }
}
