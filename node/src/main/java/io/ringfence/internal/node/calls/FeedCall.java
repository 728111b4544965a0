package io.ringfence.internal.node.calls;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.internal.replica.group.FeedCommands;
import io.ringfence.internal.replica.group.FeedCommands.Result;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One of the {@link FeedCommands}, which an operator calls on a partition, from any node.
 *
 * @param name of an outbox, or {@code table.NAME} or {@code kept.KIND}
 * @param timeMillis to which a rewind goes; null for the oldest kept event, and for other actions
 */
public record FeedCall(Action action, String name, Long timeMillis, long withinMillis)
        implements PartitionCalls.Call<FeedCall.Response> {

    /** Nodes of other releases know these by their names. */
    public enum Action {
        REWIND,
        REMOVE,
        SKIP
    }

    /**
     * @param result null unless the outcome is done
     */
    record Response(OperatorCall.Response outcome, Result result) {

        static Response of(Outcome<Result> outcome) {
            return outcome instanceof Outcome.Done<Result> done
                    ? new Response(
                            OperatorCall.Response.of(done.map(any -> done.at())), done.result())
                    : new Response(OperatorCall.Response.of(Requester.notDone(outcome)), null);
        }
    }

    /** Rejected if no partition may get this call. Never completes exceptionally. */
    public CompletionStage<Outcome<FeedCall>> check(PartitionCalls calls) {
        return whyNot(calls)
                .thenApply(
                        why ->
                                why.<Outcome<FeedCall>>map(Outcome.Rejected::new)
                                        .orElse(new Outcome.Done<>(this, EntryId.ZERO)));
    }

    private CompletionStage<Optional<Rejection>> whyNot(PartitionCalls calls) {
        boolean isTable = name.startsWith(OutboxStatus.TABLE);
        // The other names with a dot are those of messages.
        if (action == Action.REWIND
                ? name.contains(".")
                : !name.matches("(table\\.|kept\\.)?[^.]+")) {
            return invalid("this command does not apply to " + name);
        }
        if (action == Action.SKIP && !isTable) {
            return invalid("only a history is skipped as a whole");
        }
        if (action != Action.REMOVE) return CompletableFuture.completedFuture(Optional.empty());
        return new FeedUse(name).whyKept(calls, Duration.ofMillis(withinMillis));
    }

    private static CompletionStage<Optional<Rejection>> invalid(String why) {
        return CompletableFuture.completedFuture(Optional.of(new Rejection.BadRequest(why)));
    }

    /** Call {@link #check} first. Never completes exceptionally. */
    public CompletionStage<Outcome<Result>> send(PartitionCalls calls, int p, Deadline end) {
        FeedCall rest = new FeedCall(action, name, timeMillis, end.left().toMillis());
        return calls.call(p, rest, Response.class, PartitionCalls.GRACE.plus(end.left()))
                .thenApply(FeedCall::outcome);
    }

    private static Outcome<Result> outcome(PartitionCalls.Answer<Response> answer) {
        Outcome<EntryId> outcome =
                OperatorCall.outcome(
                        new PartitionCalls.Answer<>(
                                answer.partition(),
                                answer.node(),
                                answer.result().map(Response::outcome),
                                answer.whyNot()));
        return outcome.map(at -> answer.result().orElseThrow().result());
    }

    @Override
    public CompletionStage<Response> serve(RunningReplica<?, ?> replica) {
        if (!replica.shared().storage().hasFeed()) {
            var rejection = new Rejection.BadRequest("this needs a group of entities");
            return CompletableFuture.completedFuture(
                    Response.of(new Outcome.Rejected<>(rejection)));
        }
        var commands =
                new FeedCommands(replica, name, Deadline.after(Duration.ofMillis(withinMillis)));
        return CompletableFuture.supplyAsync(
                () -> Response.of(run(commands)),
                replica.shared().storage().threads().orElseThrow());
    }

    private Outcome<Result> run(FeedCommands commands) {
        return switch (action) {
            case REWIND -> commands.rewind(Optional.ofNullable(timeMillis));
            case REMOVE -> commands.remove();
            case SKIP -> commands.skipAll();
        };
    }
}
