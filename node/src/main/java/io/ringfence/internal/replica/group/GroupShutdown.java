package io.ringfence.internal.replica.group;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.message.WatchersMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Registers the tasks of a group with Akka's coordinated shutdown. */
final class GroupShutdown {
    /** Limits how long a group without a leader delays the shutdown. */
    private static final Duration OUTCOMES_TIMEOUT = Duration.ofSeconds(2);

    /** Limits the wait for a successor, which may fail or be shutting down too. */
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofMillis(500);

    private final CoordinatedShutdown shutdown;
    private final GroupContext shared;
    private final List<Cancellable> tasks = new ArrayList<>();
    private final ActorRef<RouterMessage> router;

    GroupShutdown(ActorSystem<?> system, GroupContext shared, ActorRef<RouterMessage> router) {
        this.shutdown = CoordinatedShutdown.get(system);
        this.shared = shared;
        this.router = router;
    }

    /** Ends watches early, so that their clients switch to another node at once. */
    void endWatches(ActorRef<WatchersMessage> watchers) {
        add(
                CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                "watches",
                () -> {
                    watchers.tell(new WatchersMessage.Leave());
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
    }

    /** Transfers leadership first. If that fails, the leader stops when the node exits. */
    void transferLeadership(ActorRef<LeaderManagerMessage> leadership) {
        add(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "leader", () -> handOver(leadership));
        add(CoordinatedShutdown.PhaseClusterExiting(), "leader", () -> leave(leadership, true));
    }

    /** Waits for the outcomes of local clients' requests, which the next leader may hold. */
    void awaitOutcomes() {
        add(
                CoordinatedShutdown.PhaseServiceRequestsDone(),
                "requests",
                () -> askRouter(RouterMessage.AwaitOutcomes::new, OUTCOMES_TIMEOUT));
    }

    /**
     * A leaving member causes work on all other nodes. So this waits until the successor is
     * elected, and has responded to the requests that were waiting for it.
     */
    private CompletionStage<Done> handOver(ActorRef<LeaderManagerMessage> leadership) {
        boolean leads = shared.published().fence().isPresent();
        CompletionStage<Done> left = leave(leadership, false);
        if (!leads) return left;
        return left.thenCompose(
                        done -> askRouter(RouterMessage.AwaitServing::new, TAKEOVER_TIMEOUT))
                .thenCompose(done -> askRouter(RouterMessage.AwaitOutcomes::new, TAKEOVER_TIMEOUT));
    }

    private static CompletionStage<Done> leave(
            ActorRef<LeaderManagerMessage> leadership, boolean last) {
        CompletableFuture<Done> done = new CompletableFuture<>();
        leadership.tell(new LeaderManagerMessage.Leave(last, done));
        return done;
    }

    private CompletionStage<Done> askRouter(
            Function<CompletableFuture<Done>, RouterMessage> request, Duration timeout) {
        CompletableFuture<Done> done = new CompletableFuture<>();
        router.tell(request.apply(done));
        return done.completeOnTimeout(
                Done.getInstance(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void add(String phase, String what, Supplier<CompletionStage<Done>> task) {
        tasks.add(
                shutdown.addCancellableTask(
                        phase, "ringfence-" + what + "-of-" + shared.group(), task));
    }

    /** The replica stops while its node keeps running. */
    void cancel() {
        tasks.forEach(Cancellable::cancel);
    }
}
