package io.ringfence.internal;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.message.LeadershipTransferMessage;
import io.ringfence.internal.message.RouterMessage;
import io.ringfence.internal.message.WatchersMessage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** What a group does in the phases of Akka's coordinated shutdown. */
final class GroupShutdown {
    /** A group that nobody leads holds up no node that ends for longer. */
    private static final Duration LAST_OUTCOMES = Duration.ofSeconds(2);

    /** Nor does a successor that fails, or whose node ends too. */
    private static final Duration TAKEOVER = Duration.ofMillis(500);

    private final CoordinatedShutdown shutdown;
    private final GroupContext shared;
    private final ActorRef<RouterMessage> router;

    GroupShutdown(ActorSystem<?> system, GroupContext shared, ActorRef<RouterMessage> router) {
        this.shutdown = CoordinatedShutdown.get(system);
        this.shared = shared;
        this.router = router;
    }

    /** Watches go to another node at once, and not only when this one has ended. */
    void endWatches(ActorRef<WatchersMessage> watchers) {
        add(
                CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                "watches",
                () -> {
                    watchers.tell(new WatchersMessage.Leave());
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
    }

    /** First it moves, so that nobody misses it; one that could not ends with the node. */
    void moveLeader(ActorRef<LeadershipTransferMessage> leadership) {
        add(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "leader", () -> move(leadership));
        add(CoordinatedShutdown.PhaseClusterExiting(), "leader", () -> leave(leadership, true));
    }

    /** The next leader may have the requests of this node's clients, and answers them here. */
    void awaitOutcomes() {
        add(
                CoordinatedShutdown.PhaseServiceRequestsDone(),
                "requests",
                () -> askRouter(RouterMessage.AwaitOutcomes::new, LAST_OUTCOMES));
    }

    /**
     * A member that leaves makes work for all others. So the successor is elected first, and
     * answers the requests that waited for it.
     */
    private CompletionStage<Done> move(ActorRef<LeadershipTransferMessage> leadership) {
        boolean leads = shared.published().fence().isPresent();
        CompletionStage<Done> left = leave(leadership, false);
        if (!leads) return left;
        return left.thenCompose(done -> askRouter(RouterMessage.AwaitServing::new, TAKEOVER))
                .thenCompose(done -> askRouter(RouterMessage.AwaitOutcomes::new, TAKEOVER));
    }

    private static CompletionStage<Done> leave(
            ActorRef<LeadershipTransferMessage> leadership, boolean last) {
        CompletableFuture<Done> done = new CompletableFuture<>();
        leadership.tell(new LeadershipTransferMessage.Leave(last, done));
        return done;
    }

    private CompletionStage<Done> askRouter(
            Function<CompletableFuture<Done>, RouterMessage> question, Duration atMost) {
        CompletableFuture<Done> done = new CompletableFuture<>();
        router.tell(question.apply(done));
        return done.completeOnTimeout(Done.getInstance(), atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void add(String phase, String what, Supplier<CompletionStage<Done>> task) {
        shutdown.addTask(phase, "ringfence-" + what + "-of-" + shared.group(), task);
    }
}
