package io.ringfence.entity.internal.client;

import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Tests the states of one entity in order, until one satisfies a condition. It has one request in
 * flight at a time. Once it has started, its outcome is never {@code Rejected}.
 */
final class Wait<S> {
    private final CompletableFuture<Outcome<S>> outcome = new CompletableFuture<>();
    private final StateFeed<S> states;
    private final Deadline deadline;
    private final Predicate<? super S> condition;
    private volatile Optional<EntryId> command = Optional.empty();
    private volatile boolean fellBehind;

    Wait(StateFeed<S> states, Deadline deadline, Predicate<? super S> condition) {
        this.states = states;
        this.deadline = deadline;
        this.condition = Objects.requireNonNull(condition, "condition");
    }

    CompletionStage<Outcome<S>> afterCommand(Outcome<EntityReply> submitted) {
        if (!(submitted instanceof Outcome.Done<EntityReply> done)) {
            return CompletableFuture.completedFuture(Requester.notDone(submitted));
        }
        command = Optional.of(done.at());
        onStates(states.startingAt(done));
        return outcome;
    }

    CompletionStage<Outcome<S>> startWith(Outcome<Changes<S>> first) {
        if (!(first instanceof Outcome.Done)) {
            return CompletableFuture.completedFuture(Requester.notDone(first));
        }
        onStates(first);
        return outcome;
    }

    private void onStates(Outcome<Changes<S>> next) {
        if (next instanceof Outcome.Done<Changes<S>> done) {
            if (done.result().changes().stream().noneMatch(this::endsWith)) {
                continueAt(done.result().next());
            }
        } else if (next instanceof Outcome.Rejected<?> o
                && o.rejection() instanceof Rejection.ChangesGone) {
            fellBehind = true;
            continueAt(StateFeed.CURRENT);
        } else {
            giveUp("the wait has ended: " + StateFeed.rejectionOf(next).reason());
        }
    }

    private boolean endsWith(Change<S> state) {
        try {
            if (condition.test(state.what())) {
                outcome.complete(new Outcome.Done<>(state.what(), state.at()));
            }
        } catch (Throwable e) {
            giveUp("the condition threw " + FailureText.withClass(e));
        }
        return outcome.isDone();
    }

    private void continueAt(Index position) {
        if (!deadline.isOver()) {
            states.next(position, deadline).thenAccept(this::onStates);
            return;
        }
        String gap = "; some changes were no longer kept (ringfence.watches.kept-size)";
        giveUp(
                "no state that satisfies the condition arrived within %d ms%s"
                        .formatted(deadline.timeout().toMillis(), fellBehind ? gap : ""));
    }

    private void giveUp(String reason) {
        String prefix = command.map(at -> "the command was applied at " + at + ", but ").orElse("");
        outcome.complete(new Outcome.Unknown<>(prefix + reason));
    }
}
