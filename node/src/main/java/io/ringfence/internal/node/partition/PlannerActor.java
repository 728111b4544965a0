package io.ringfence.internal.node.partition;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.SingletonActor;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.Actors;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import io.ringfence.protocol.internal.partition.Planner;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster singleton that runs the {@link Planner}. It only submits changes to the table, which
 * checks them, so two of these actors at once are harmless.
 */
final class PlannerActor {
    private static final Logger LOG = LoggerFactory.getLogger(PlannerActor.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);

    /** Heaps change without a change of the table or of the nodes. */
    private static final Duration REPLAN = Duration.ofSeconds(2);

    private enum Message {
        TICK,
        SUBMITTED
    }

    private final String group;
    private final TableClient table;
    private final Presence presence;
    private final Supplier<PartitionsView> view;
    private long plannedRevision;
    private Deadline planned = Deadline.after(Duration.ZERO);
    private boolean submitting;

    private PlannerActor(
            String group, TableClient table, Presence presence, Supplier<PartitionsView> view) {
        this.group = group;
        this.table = table;
        this.presence = presence;
        this.view = view;
    }

    static void start(
            ActorSystem<?> system,
            String group,
            TableClient table,
            Presence presence,
            Supplier<PartitionsView> view) {
        Behavior<Message> behavior =
                Actors.withTimers(
                        (context, timers) -> {
                            timers.startTimerWithFixedDelay(Message.TICK, INTERVAL);
                            PlannerActor planner = new PlannerActor(group, table, presence, view);
                            return Behaviors.receiveMessage(
                                    message -> planner.on(context, message));
                        });
        ClusterSingleton.get(system)
                .init(
                        SingletonActor.of(
                                        Behaviors.supervise(behavior)
                                                .onFailure(SupervisorStrategy.restart()),
                                        "ringfence.planner-" + group)
                                .withSettings(
                                        Actors.harmlessTwice(system)
                                                .withRole(NodePartitions.roleOf(group))));
    }

    private Behavior<Message> on(ActorContext<Message> context, Message message) {
        if (message == Message.SUBMITTED) submitting = false;
        boolean due = table.newest().revision() != plannedRevision || planned.isOver();
        if (submitting || !due) return Behaviors.same();
        PartitionsView now = view.get();
        plannedRevision = now.table().revision();
        planned = Deadline.after(REPLAN);
        Set<String> lost =
                now.table().nodes().keySet().stream()
                        .filter(node -> presence.isLost(node) || now.cannotReceive(node))
                        .collect(Collectors.toSet());
        Optional<PlacementChange> next =
                new Planner(now.table(), now.up(), lost, now.room()::fits).next();
        submitting = next.isPresent();
        next.ifPresent(
                change ->
                        context.pipeToSelf(
                                table.submit(change, TableClient.TIMEOUT)
                                        .thenAccept(outcome -> log(change, outcome)),
                                (done, failure) -> Message.SUBMITTED));
        return Behaviors.same();
    }

    private void log(PlacementChange change, Outcome<Placement> outcome) {
        if (!(outcome instanceof Outcome.Done<Placement> done)) return;
        Placement now = done.result();
        if (change instanceof PlacementChange.StartMove c
                && now.grows(now.rows().get(c.partition()))) {
            LOG.info(
                    "adding a replica of {} on {}",
                    Partition.name(group, c.partition()),
                    c.move().to());
        } else if (change instanceof PlacementChange.StartMove c) {
            LOG.info(
                    "moving {} from {} to {}",
                    Partition.name(group, c.partition()),
                    c.move().from(),
                    c.move().to());
        } else if (change instanceof PlacementChange.Withdraw c) {
            LOG.warn(
                    "the move of {} to {} is withdrawn, because that node is down or lacks room,"
                            + " or its replica has failed",
                    Partition.name(group, c.partition()),
                    c.move().to());
        }
    }
}
