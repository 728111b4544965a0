package io.ringfence.internal.node.partition;

import akka.actor.CoordinatedShutdown;
import io.ringfence.Registration;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.internal.replica.message.MembersFormat;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.internal.snapshot.ReplicaRows;
import io.ringfence.persistence.internal.timeline.JournalGuard;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.Local.GroupRelease;
import io.ringfence.protocol.internal.partition.HostingRules;
import io.ringfence.protocol.internal.partition.HostingRules.Evidence;
import io.ringfence.protocol.internal.partition.HostingRules.Held;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.RecoveryRules;
import io.ringfence.protocol.internal.partition.Row;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, stops and deletes the replicas of this node, as {@link HostingRules} decides. Only {@link
 * #running} and {@link #onEach} are thread-safe.
 */
final class LocalReplicas<C, R> {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** The last writes of a stopped replica may still be on their way to the database. */
    private static final Duration SETTLING = Duration.ofSeconds(2);

    /** Finds the rows of a write that took even longer. */
    private static final Duration RESCAN = Duration.ofSeconds(20);

    private record Subject(int partition) {}

    private record Confirmed(Row row, Evidence evidence) {}

    private final PartitionHost<C, R> host;
    private final TableClient table;
    private final PartitionRouter<C, R> router;
    private final MessageGate gate;
    private final Supplier<PartitionsView> view;
    private final RequestsInFlight inFlight;
    private final ReplicaRows rows;
    private final Held[] held;
    private final List<Forwarders> forwarders;
    private final Map<Integer, RunningReplica<C, R>> running = new ConcurrentHashMap<>();
    private final ReplicaTasks<C, R> tasks = new ReplicaTasks<>();
    private final Map<Integer, Row> announced = new HashMap<>();
    private Optional<Deadline> scanAt = Optional.of(Deadline.after(Duration.ZERO));
    private boolean scanned;
    private volatile GroupRelease activated;

    LocalReplicas(
            PartitionHost<C, R> host,
            TableClient table,
            PartitionRouter<C, R> router,
            MessageGate gate,
            Supplier<PartitionsView> view,
            RequestsInFlight inFlight) {
        this.host = host;
        this.table = table;
        this.router = router;
        this.gate = gate;
        this.view = view;
        this.inFlight = inFlight;
        this.rows = new ReplicaRows(Journal.database(host.system().settings().config()));
        this.held = new Held[host.count()];
        Arrays.fill(held, Held.NOTHING);
        this.forwarders =
                IntStream.range(0, host.count())
                        .mapToObj(p -> new Forwarders(host.system(), host.nameOf(p)))
                        .toList();
    }

    Map<Integer, RunningReplica<C, R>> running() {
        return Collections.unmodifiableMap(running);
    }

    /** Registers something with each replica that runs now or later. */
    Registration onEach(Function<RunningReplica<C, R>, Registration> registering) {
        return tasks.add(registering);
    }

    void reconcile(Placement placement, GroupRelease release) {
        activated = release;
        if (scanAt.filter(Deadline::isOver).isPresent()) scan();
        for (int p = 0; p < held.length; p++) {
            Row row = placement.rows().get(p);
            if (inFlight.isFree(new Subject(p))) step(p, row, Optional.empty());
            RunningReplica<C, R> replica = running.get(p);
            if (replica == null) continue;
            forwarders.get(p).takeClients(row.nodes().contains(host.here()) || replica.leads());
            if (!row.equals(announced.put(p, row))) replica.peersChanged();
        }
    }

    private void scan() {
        Set<String> stored =
                rows.stored(IntStream.range(0, held.length).mapToObj(this::persistenceId).toList());
        for (int p = 0; p < held.length; p++) {
            if (held[p] != Held.NOTHING || !stored.contains(persistenceId(p))) continue;
            held[p] = scanned ? Held.RETIRED : Held.STORED;
        }
        scanned = true;
        scanAt = Optional.empty();
    }

    private String persistenceId(int partition) {
        return Journal.persistenceId(host.nameOf(partition), ReplicaId.of(host.here()));
    }

    private void step(int p, Row row, Optional<Evidence> evidence) {
        if (held[p] == Held.FOUNDER
                && RecoveryRules.isOutdated(running.get(p).shared().roster(), row)) {
            held[p] = Held.JOINER;
        }
        switch (HostingRules.ALL.next(row, host.here(), held[p], evidence)) {
            case NONE -> {
                recover(p);
                if (evidence.isPresent()) inFlight.rest(new Subject(p), RETRY);
            }
            case CONFIRM -> confirm(p);
            case START_JOINER -> start(p, Roster.joining(host.nameOf(p)), Held.JOINER);
            case START_FOUNDER ->
                    start(
                            p,
                            Roster.of(host.nameOf(p), row.nodes().toArray(String[]::new)),
                            Held.FOUNDER);
            case STOP -> stop(p, Held.STORED);
            case RETIRE -> stop(p, Held.RETIRED);
            case DELETE -> delete(p);
        }
    }

    /** After {@code recover-group}, the empty replicas of the row have to bootstrap again. */
    private void recover(int p) {
        RunningReplica<C, R> replica = running.get(p);
        if (replica == null || !replica.isRecoverySource()) return;
        RecoveryRules.rowChange(table.newest(), p, host.here(), view.get().up())
                .ifPresent(
                        change ->
                                inFlight.run(
                                        new Subject(p), table.submit(change, TableClient.TIMEOUT)));
    }

    private void confirm(int p) {
        inFlight.run(
                new Subject(p),
                table.read(TableClient.TIMEOUT).thenCompose(read -> confirm(p, read)),
                confirmed -> step(p, confirmed.row(), Optional.of(confirmed.evidence())));
    }

    private CompletionStage<Confirmed> confirm(int p, Outcome<Placement> read) {
        boolean current = read instanceof Outcome.Done<Placement>;
        Row row = read.orElseGet(failed -> table.newest()).rows().get(p);
        CompletionStage<Optional<Members>> members =
                current && !row.involves(host.here())
                        ? members(p)
                        : CompletableFuture.completedFuture(Optional.empty());
        return members.thenApply(said -> new Confirmed(row, new Evidence(current, said)));
    }

    private CompletionStage<Optional<Members>> members(int p) {
        return router.partition(p)
                .requester()
                .send(new Operation.Members(), TableClient.TIMEOUT)
                .thenApply(
                        said ->
                                Requester.mapped(said, MembersFormat::members)
                                        .map(Optional::of)
                                        .orElseGet(failed -> Optional.empty()));
    }

    private void start(int p, Roster roster, Held as) {
        if (CoordinatedShutdown.get(host.system()).getShutdownReason().isPresent()) return;
        RunningReplica<C, R> replica =
                host.starter()
                        .start(
                                host.machine().in(new Partition(p, held.length)),
                                roster,
                                () -> peers(p),
                                () -> activated);
        held[p] = as;
        running.put(p, replica);
        CourierTask courier =
                new CourierTask(p, replica, to -> router.partition(to).requester(), gate, view);
        tasks.started(replica, replica.runWhileLeading("messages", courier));
        // The handlers have declared their subscriptions before a request reaches the replica.
        forwarders.get(p).to(replica.actor());
    }

    private Set<ReplicaId> peers(int p) {
        Row row = table.newest().rows().get(p);
        return Stream.concat(row.nodes().stream(), row.move().map(Row.Move::to).stream())
                .map(ReplicaId::of)
                .collect(Collectors.toSet());
    }

    private void stop(int p, Held as) {
        RunningReplica<C, R> replica = running.remove(p);
        held[p] = as;
        forwarders.get(p).clear();
        tasks.stopped(replica);
        inFlight.run(
                new Subject(p),
                host.starter().stop(replica),
                stopped -> inFlight.rest(new Subject(p), SETTLING));
    }

    private void delete(int p) {
        inFlight.rest(new Subject(p), RETRY);
        Optional<Ownership> ownership = host.ownership().get();
        if (ownership.isEmpty()) return;
        scanAt = Optional.of(Deadline.after(RESCAN));
        // The files go first, because only rows are found again after a crash.
        EntityDirectory.of(host.directory(), host.nameOf(p)).delete();
        JournalGuard.of(ownership.get(), persistenceId(p)).release();
        rows.delete(persistenceId(p), ownership.get());
        held[p] = Held.NOTHING;
        NodeHeap.of(host.system()).freed();
        LOG.info("deleted the replica of {}, which has moved to other nodes", host.nameOf(p));
    }

    List<NodeReport.Replica> report() {
        List<NodeReport.Replica> all = new ArrayList<>();
        for (int p = 0; p < held.length; p++) {
            if (running.containsKey(p)) all.add(NodeReport.Replica.of(p, running.get(p).shared()));
            else if (held[p] == Held.RETIRED) all.add(NodeReport.Replica.deleting(p));
        }
        return all;
    }
}
