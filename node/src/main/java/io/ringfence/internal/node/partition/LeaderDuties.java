package io.ringfence.internal.node.partition;

import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.partition.MoveRules;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import io.ringfence.protocol.internal.partition.Row;
import io.ringfence.protocol.internal.partition.TableVoters;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Carries out {@link MoveRules} for the partitions that this node leads, and for the table if it
 * leads that. For the partition thread.
 */
final class LeaderDuties {
    private record Subject(String group) {}

    private final PartitionHost<?, ?> host;
    private final TableClient table;
    private final Presence presence;
    private final RequestsInFlight inFlight;

    /** The partitions whose leader an operator has transferred here, since a node last came. */
    private final Set<Integer> transferred = new HashSet<>();

    /** Likewise, those whose preferred leader has stepped down for this node. */
    private final Set<Integer> inherited = new HashSet<>();

    private Set<String> up = Set.of();
    private int lastYielded;

    LeaderDuties(
            PartitionHost<?, ?> host,
            TableClient table,
            Presence presence,
            RequestsInFlight inFlight) {
        this.host = host;
        this.table = table;
        this.presence = presence;
        this.inFlight = inFlight;
    }

    void perform(PartitionsView view, Map<Integer, ? extends RunningReplica<?, ?>> running) {
        table.replica().led().ifPresent(led -> forTable(view, led));
        running.forEach(
                (p, replica) ->
                        replica.led()
                                .ifPresent(led -> forPartition(view.table(), p, replica, led)));
        if (!up.containsAll(view.up())) {
            transferred.clear();
            inherited.clear();
        }
        up = view.up();
        running.forEach((p, replica) -> noteChoice(view.table(), p, replica));
        if (presence.isCalm()) yieldOne(view, running);
    }

    /** The preferred leader hands over only when it is told to step down, or when it leaves. */
    private void noteChoice(Placement placement, int p, RunningReplica<?, ?> replica) {
        Row row = placement.rows().get(p);
        String preferred = MoveRules.leader(placement, row, up).orElse(host.here());
        Set<ReplicaId> handOvers = Set.copyOf(replica.shared().published().handOvers());
        replica.shared().published().handOvers().removeAll(handOvers);
        if (handOvers.contains(ReplicaId.of(host.here()))) transferred.add(p);
        if (handOvers.contains(ReplicaId.of(preferred))) inherited.add(p);
        boolean leaves = !MoveRules.keeps(placement, row, host.here());
        if (leaves) transferred.remove(p);
        if (leaves || preferred.equals(host.here())) inherited.remove(p);
    }

    private void forTable(PartitionsView view, RunningReplica.Led led) {
        if (!table.isStored() && inFlight.isFree(table)) {
            // Any entry would do, and this one also keeps the log short.
            inFlight.run(table, table.replica().handle().snapshot(TableClient.TIMEOUT));
        }
        Subject subject = new Subject(host.group());
        if (!inFlight.isFree(subject)) return;
        Optional<PlacementChange> forget = MoveRules.forgotten(view.table(), led.committed());
        BiFunction<Placement, Members, Optional<MemberChange>> rule =
                (now, members) -> TableVoters.ALL.change(now, members, view.up(), led.promoted());
        if (forget.isPresent()) {
            inFlight.run(subject, table.submit(forget.get(), TableClient.TIMEOUT));
        } else if (rule.apply(view.table(), led.latest()).isPresent()) {
            inFlight.run(subject, change(table.replica(), rule));
        }
    }

    private void forPartition(
            Placement placement, int p, RunningReplica<?, ?> replica, RunningReplica.Led led) {
        Subject subject = new Subject(replica.shared().group());
        if (!inFlight.isFree(subject)) return;
        Row row = placement.rows().get(p);
        Optional<PlacementChange> report =
                MoveRules.report(p, row, led.committed(), led.epoch(), led.commitIndex());
        if (report.isPresent()) {
            inFlight.run(subject, table.submit(report.get(), TableClient.TIMEOUT));
        } else if (MoveRules.change(placement, row, led.latest()).isPresent()) {
            inFlight.run(
                    subject,
                    change(
                            replica,
                            (now, members) -> MoveRules.change(now, now.rows().get(p), members)));
        }
    }

    /** Decides again on linearizable reads, because a stale table would repeat an old move. */
    private CompletionStage<Outcome<Payload>> change(
            RunningReplica<?, ?> replica,
            BiFunction<Placement, Members, Optional<MemberChange>> rule) {
        return replica.handle()
                .members(TableClient.TIMEOUT)
                .thenCompose(
                        members ->
                                table.read(TableClient.TIMEOUT)
                                        .thenCompose(read -> change(replica, rule, members, read)));
    }

    private static CompletionStage<Outcome<Payload>> change(
            RunningReplica<?, ?> replica,
            BiFunction<Placement, Members, Optional<MemberChange>> rule,
            Outcome<Members> members,
            Outcome<Placement> read) {
        if (members instanceof Outcome.Done<Members> known
                && read instanceof Outcome.Done<Placement> now) {
            Optional<MemberChange> change = rule.apply(now.result(), known.result());
            if (change.isPresent()) {
                return replica.change(change.get(), known.at(), TableClient.TIMEOUT);
            }
        }
        return Requester.rejected(new Rejection.NotServing("no change is confirmed"));
    }

    /** One transfer in each round, so that only one partition pauses at a time. */
    private void yieldOne(
            PartitionsView view, Map<Integer, ? extends RunningReplica<?, ?>> running) {
        for (int i = 1; i <= host.count(); i++) {
            int p = (lastYielded + i) % host.count();
            RunningReplica<?, ?> replica = running.get(p);
            if (replica == null || !replica.leads()) continue;
            if (transferred.contains(p) || inherited.contains(p)) continue;
            Row row = view.table().rows().get(p);
            Set<String> steady =
                    row.nodes().stream()
                            .filter(
                                    node ->
                                            node.equals(host.here())
                                                    || (presence.isSteady(node)
                                                            && view.isReady(node, p)))
                            .collect(Collectors.toSet());
            Optional<String> to =
                    MoveRules.leader(view.table(), row, steady)
                            .filter(node -> !node.equals(host.here()));
            if (to.isEmpty()) continue;
            UniqueAddress self = Cluster.get(host.system()).selfMember().uniqueAddress();
            replica.refs()
                    .leadership()
                    .tell(new LeaderManagerMessage.YieldLeadership(self, ReplicaId.of(to.get())));
            lastYielded = p;
            return;
        }
    }
}
