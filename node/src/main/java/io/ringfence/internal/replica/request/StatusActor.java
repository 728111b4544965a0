package io.ringfence.internal.replica.request;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.typed.Cluster;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.internal.client.Asks;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.ReplicaStatusMapper;
import io.ringfence.internal.replica.context.ThisProcess;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.ReplicaView;
import io.ringfence.internal.replica.message.StatusMessage;
import io.ringfence.internal.replica.message.StatusMessage.Newest;
import io.ringfence.internal.replica.message.StatusMessage.Report;
import io.ringfence.internal.replica.message.StatusMessage.ReportAll;
import io.ringfence.internal.replica.message.StatusMessage.Reported;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.ReplicaId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Collects the status of a group's replicas, and keeps the last known status of each. */
public final class StatusActor extends AbstractBehavior<StatusMessage> {
    private record LocalView(ReplicaView view, ActorRef<Reported> replyTo)
            implements StatusMessage {}

    private record LocalTimeout(ActorRef<Reported> replyTo) implements StatusMessage {}

    private record PeerStatus(long round, ReplicaId replica, Optional<ReplicaStatus> status)
            implements StatusMessage {}

    private record Known(ReplicaStatus status, long atMillis) {}

    private record Round(
            ActorRef<List<ReplicaStatus>> replyTo, List<ReplicaId> all, List<ReplicaId> missing) {}

    private final GroupContext shared;
    private final ActorRef<ReplicaMessage> replica;
    private final ReplicaStatusMapper statusMapper;
    private final Map<ReplicaId, Known> known = new HashMap<>();
    private final Map<Long, Round> rounds = new HashMap<>();
    private long lastRound;

    public static Behavior<StatusMessage> create(
            GroupContext shared, ActorRef<ReplicaMessage> replica) {
        return Behaviors.supervise(
                        Behaviors.<StatusMessage>setup(
                                context -> new StatusActor(context, shared, replica)))
                .onFailure(SupervisorStrategy.restart());
    }

    private StatusActor(
            ActorContext<StatusMessage> context,
            GroupContext shared,
            ActorRef<ReplicaMessage> replica) {
        super(context);
        this.shared = shared;
        this.replica = replica;
        String node = Cluster.get(context.getSystem()).selfMember().address().toString();
        ThisProcess process = ThisProcess.of(context.getSystem());
        this.statusMapper = new ReplicaStatusMapper(shared, node, process);
    }

    @Override
    public Receive<StatusMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Report.class, this::onReport)
                .onMessage(LocalView.class, this::onLocalView)
                .onMessage(LocalTimeout.class, this::onLocalTimeout)
                .onMessage(ReportAll.class, this::onReportAll)
                .onMessage(PeerStatus.class, this::onPeerStatus)
                .build();
    }

    private Behavior<StatusMessage> onReport(Report m) {
        Asks.ask(
                getContext(),
                replica,
                shared.settings().statusTimeout(),
                ReplicaMessage.GetView::new,
                (ReplicaView view, Throwable failure) ->
                        failure == null
                                ? new LocalView(view, m.replyTo())
                                : new LocalTimeout(m.replyTo()));
        return this;
    }

    private Behavior<StatusMessage> onLocalView(LocalView m) {
        ReplicaStatus status = statusMapper.status(m.view());
        remember(shared.replica(), status);
        m.replyTo().tell(new Reported(status, newest()));
        return this;
    }

    /** The replica is writing or recovering. Its last known status is shown with its age. */
    private Behavior<StatusMessage> onLocalTimeout(LocalTimeout m) {
        m.replyTo().tell(new Reported(lastKnown(shared.replica()), newest()));
        return this;
    }

    /** Only a voter's standing lets a replica send chunks. */
    private Optional<Newest> newest() {
        return shared.published()
                .replica()
                .filter(view -> view.state().standing().isVoter())
                .flatMap(view -> view.state().snapshot())
                .map(held -> new Newest(held.id(), held.copyOf().orElse(shared.replica())));
    }

    private Behavior<StatusMessage> onReportAll(ReportAll m) {
        long round = ++lastRound;
        List<ReplicaId> replicas = List.copyOf(shared.members().replicas());
        rounds.put(round, new Round(m.replyTo(), replicas, new ArrayList<>(replicas)));
        GroupNodes groupNodes = GroupNodes.of(getContext().getSystem(), shared);
        for (ReplicaId each : replicas) {
            Optional<GroupNodes.Node> node = groupNodes.node(each);
            if (each.equals(shared.replica())) ask(round, each, getContext().getSelf());
            else if (node.isPresent()) ask(round, each, node.get().status());
            else getContext().getSelf().tell(new PeerStatus(round, each, Optional.empty()));
        }
        return this;
    }

    private void ask(long round, ReplicaId replicaId, ActorRef<StatusMessage> of) {
        // The other side waits up to one status timeout for its replica, and always responds.
        Duration timeout = shared.settings().statusTimeout().multipliedBy(2);
        Asks.ask(
                getContext(),
                of,
                timeout,
                Report::new,
                (Reported reported, Throwable failure) ->
                        new PeerStatus(
                                round,
                                replicaId,
                                Optional.ofNullable(reported).map(Reported::status)));
    }

    private Behavior<StatusMessage> onPeerStatus(PeerStatus m) {
        m.status().ifPresent(status -> remember(m.replica(), status));
        Round round = rounds.get(m.round());
        round.missing().remove(m.replica());
        // A replica that has no status yet is in another process than the one that is remembered.
        if (m.status().filter(status -> status.ageMillis() >= 0).isEmpty()) {
            markUnreachable(m.replica());
        }
        if (round.missing().isEmpty()) {
            rounds.remove(m.round());
            List<ReplicaStatus> all = new ArrayList<>();
            for (ReplicaId each : round.all()) all.add(lastKnown(each));
            round.replyTo().tell(all);
        }
        return this;
    }

    /** A status that was already stale on its own node keeps its age. */
    private void remember(ReplicaId of, ReplicaStatus status) {
        if (status.ageMillis() < 0) return;
        known.put(of, new Known(status, shared.clock().nowMillis() - status.ageMillis()));
    }

    private void markUnreachable(ReplicaId of) {
        known.computeIfPresent(
                of, (id, k) -> new Known(statusMapper.unreachable(k.status()), k.atMillis()));
    }

    private ReplicaStatus lastKnown(ReplicaId of) {
        Known last = known.get(of);
        if (last == null) return statusMapper.unknown(of);
        return statusMapper.withAge(last.status(), shared.clock().nowMillis() - last.atMillis());
    }
}
