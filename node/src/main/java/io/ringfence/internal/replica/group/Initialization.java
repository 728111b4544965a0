package io.ringfence.internal.replica.group;

import io.ringfence.GroupHandle;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupCreation;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An operator's request to create a group, which is empty (ADR 0087). */
public final class Initialization {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Rejection EXISTS =
            new Rejection.Failed("the group exists already, and nothing was changed");

    private final GroupContext shared;
    private final GroupCreation creation;
    private final Deadline deadline;

    Initialization(GroupContext shared, GroupCreation creation, Duration within) {
        this.shared = shared;
        this.creation = creation;
        this.deadline = Deadline.after(within);
    }

    CompletionStage<Outcome<String>> start() {
        boolean hasEntries =
                shared.published().replica().filter(r -> !r.state().log().isEmpty()).isPresent();
        if (hasEntries || shared.isPartition()) return Requester.rejected(EXISTS);
        if (shared.roster().isJoining()) {
            return Requester.rejected(
                    new Rejection.Failed(
                            shared.replica() + " only joins a group: ask an initial voter"));
        }
        creation.request(deadline);
        CompletableFuture<Outcome<String>> outcome = new CompletableFuture<>();
        await(outcome);
        return outcome;
    }

    private void await(CompletableFuture<Outcome<String>> outcome) {
        ServingState state = shared.published().serving();
        if (state instanceof ServingState.Serving) {
            outcome.complete(
                    creation.isCreated()
                            ? new Outcome.Done<>(shared.group(), EntryId.ZERO)
                            : new Outcome.Rejected<>(EXISTS));
        } else if (state instanceof ServingState.Poisoned failed) {
            outcome.complete(new Outcome.Rejected<>(new Rejection.Failed(failed.cause())));
        } else if (deadline.isOver()) {
            String reason = ((ServingState.NotServing) state).reason();
            outcome.complete(new Outcome.Unknown<>("the group does not serve yet: " + reason));
        } else {
            Callbacks.after(POLL_INTERVAL).thenRun(() -> await(outcome));
        }
    }

    /** Creates those of the groups that do not exist, and returns their names. */
    public static CompletionStage<Outcome<List<String>>> ofAll(
            Map<String, GroupHandle<?, ?>> groups, Duration within) {
        Map<String, CompletableFuture<Outcome<String>>> all = new LinkedHashMap<>();
        groups.forEach(
                (name, group) ->
                        all.put(
                                name,
                                ((LocalGroupHandle<?, ?>) group)
                                        .initialize(within)
                                        .toCompletableFuture()));
        return CompletableFuture.allOf(all.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> combine(all));
    }

    /** {@code Rejected} means that no group was created. */
    private static Outcome<List<String>> combine(
            Map<String, CompletableFuture<Outcome<String>>> all) {
        List<String> created = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        boolean unknown = false;
        for (var each : all.entrySet()) {
            Outcome<String> outcome = each.getValue().join();
            if (outcome instanceof Outcome.Done<String> done) {
                created.add(done.result());
            } else if (outcome instanceof Outcome.Unknown<String> o) {
                problems.add(each.getKey() + ": " + o.reason());
                unknown = true;
            } else if (outcome instanceof Outcome.Rejected<String> o
                    && !o.rejection().equals(EXISTS)) {
                problems.add(each.getKey() + ": " + o.rejection().reason());
            }
        }
        if (problems.isEmpty() && !created.isEmpty()) {
            return new Outcome.Done<>(List.copyOf(created), EntryId.ZERO);
        }
        if (problems.isEmpty()) {
            problems.add(String.join(", ", all.keySet()) + ": " + EXISTS.reason());
        }
        if (!created.isEmpty()) problems.add("created: " + String.join(", ", created));
        String reason = String.join("; ", problems);
        return unknown || !created.isEmpty()
                ? new Outcome.Unknown<>(reason)
                : new Outcome.Rejected<>(new Rejection.Failed(reason));
    }
}
