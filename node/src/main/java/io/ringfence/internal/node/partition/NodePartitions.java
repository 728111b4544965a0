package io.ringfence.internal.node.partition;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.javadsl.Adapter;
import io.ringfence.GroupHandle;
import io.ringfence.Readiness;
import io.ringfence.Registration;
import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.context.GroupTypes;
import io.ringfence.internal.replica.context.UpgradeText;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.internal.replica.metrics.MeterFactory;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import io.ringfence.protocol.internal.partition.ReadinessRules;
import io.ringfence.protocol.internal.values.Program;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions of one group on one actor system. A thread of its own compares the placement table
 * with the replicas on this node, several times a second. Its public methods are thread-safe.
 */
public final class NodePartitions<C, R> {
    private static final Logger LOG = LoggerFactory.getLogger(NodePartitions.class);
    private static final Duration ROUND = Duration.ofMillis(200);
    private static final Duration REPORT = Duration.ofSeconds(1);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

    private final PartitionHost<C, R> host;
    private final PartitionRouter<C, R> router;
    private final TableClient table;
    private final Presence presence;
    private final Reports reports;
    private final MessageGate gate = new MessageGate();
    private final RequestsInFlight inFlight;
    private final Admission admission;
    private final LocalReplicas<C, R> replicas;
    private final LeaderDuties duties;
    private final String release;
    private Deadline reportAt = Deadline.after(Duration.ZERO);
    private List<Object> reported = List.of();
    private String lastFailure = "";
    private boolean rollbackLogged;

    /** Starts the thread, which ends with the actor system. */
    public NodePartitions(PartitionHost<C, R> host) {
        String role = roleOf(host.group());
        ScheduledExecutorService thread =
                Executors.newSingleThreadScheduledExecutor(
                        work -> DaemonThreads.named("ringfence-partitions-" + host.group(), work));
        Adapter.toClassic(host.system()).registerOnTermination(thread::shutdownNow);
        this.host = host;
        Program own = host.table().shared().types().program(false);
        this.release = own.version() + " " + own.format() + " " + own.shape().id();
        this.router =
                new PartitionRouter<>(
                        host.system(),
                        host.group(),
                        host.machine().codec(),
                        host.machine()::key,
                        host.table().shared().settings().leader().commandBytesMax());
        this.table = new TableClient(host.table());
        this.presence = new Presence(host.system(), role, host.table().shared().identity());
        this.reports = new Reports(host.system(), role, host.table().shared());
        this.inFlight = new RequestsInFlight(thread);
        this.admission = new Admission(host, table, inFlight);
        this.replicas = new LocalReplicas<>(host, table, router, gate, this::view, inFlight);
        this.duties = new LeaderDuties(host, table, presence, inFlight);
        PlannerActor.start(host.system(), host.group(), table, presence, this::view);
        registerGauges(host.meters());
        var unused =
                thread.scheduleWithFixedDelay(
                        this::guardedRound, 0, ROUND.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The cluster role of the nodes that run that partitioned group. */
    public static String roleOf(String group) {
        return Roles.ROLE + "-partitions-" + group;
    }

    private void registerGauges(MeterFactory meters) {
        meters.gauge(
                "ringfence.partitions",
                "Partitions in the placement table.",
                () -> table.newest().rows().size());
        meters.gauge(
                "ringfence.partitions.leaderless",
                "Partitions without a leader that serves.",
                () -> view().leaderless());
        meters.gauge(
                "ringfence.partitions.degraded",
                "Partitions with a voter that is down, behind or yet to be added.",
                () -> view().degraded());
        meters.gauge(
                "ringfence.partitions.moves",
                "Replicas that are being moved.",
                () -> view().moves());
    }

    /** The same error may persist for hours, so only changes are logged. */
    private void guardedRound() {
        if (CoordinatedShutdown.get(host.system()).getShutdownReason().isPresent()) return;
        try {
            round();
            lastFailure = "";
        } catch (RuntimeException e) {
            if (!e.toString().equals(lastFailure)) {
                LOG.warn("the partitions of {} cannot be checked now", host.group(), e);
            }
            lastFailure = e.toString();
        }
    }

    private void logRollback() {
        GroupTypes types = host.table().shared().types();
        if (rollbackLogged || !types.isRolledBack()) return;
        rollbackLogged = true;
        LOG.warn(
                "the group {} is rolled back: {}",
                host.group(),
                UpgradeText.rollback(List.of(host.here()), types.laterNames(), List.of()));
    }

    private void round() {
        logRollback();
        presence.update(reports.all());
        table.refresh();
        Placement placement = table.newest();
        // Starting replicas would delay the join, which has a timeout.
        if (!presence.up().contains(host.here()) && replicas.running().isEmpty()) return;
        if (!host.table().shared().identity().verdict().permits()) return;
        if (!admission.admits(placement)) return;
        gate.follow(placement.pause());
        if (gate.isOverdue() && inFlight.isFree(gate)) {
            inFlight.run(
                    gate,
                    table.submit(
                            new PlacementChange.Resume(placement.pause()), TableClient.TIMEOUT));
        }
        reports.follow(placement.nodes().keySet());
        replicas.reconcile(placement, table.activated(behind(placement)));
        report();
        duties.perform(view(), replicas.running());
    }

    /** The nodes that are down, or run another release than this one. */
    private List<String> behind(Placement placement) {
        PartitionsView now = view();
        return placement.nodes().keySet().stream()
                .filter(node -> !node.equals(host.here()))
                .filter(
                        node ->
                                now.report(node)
                                        .map(NodeReport::release)
                                        .filter(release::equals)
                                        .isEmpty())
                .toList();
    }

    /** Whether a node that is up reports another version, data format or shape. */
    public boolean isRollingOut() {
        PartitionsView now = view();
        return now.up().stream()
                .flatMap(node -> now.report(node).stream())
                .anyMatch(report -> !release.equals(report.release()));
    }

    /** Roles are reported at once, and figures that change with each write once a second. */
    private void report() {
        List<NodeReport.Replica> all = replicas.report();
        long quietAt = gate.quietAt();
        List<Object> roles =
                List.of(
                        quietAt,
                        all.stream()
                                .map(
                                        r ->
                                                List.of(
                                                        r.partition(),
                                                        r.role(),
                                                        r.ready(),
                                                        r.epoch(),
                                                        r.frozen()))
                                .toList());
        boolean urgent = !roles.equals(reported);
        if (!urgent && !reportAt.isOver()) return;
        NodeHeap measured = NodeHeap.of(host.system());
        // Garbage that no collection has looked at would hold up a move for ever.
        measured.watch(view().waitsOnHeapOf(host.here()));
        HeapReading heap = measured.reading();
        long limit = heap.fullBytes() > 0 ? heap.fullBytes() : heap.maxBytes();
        boolean lacksDisk = NodeDisk.of(host.system()).level() != HeapLevel.ROOM;
        reports.publish(
                new NodeReport(
                        host.url().get(),
                        heap.liveBytes(),
                        lacksDisk ? 0 : limit - heap.liveBytes(),
                        quietAt,
                        all,
                        measured.unmeasuredBytes(),
                        release),
                urgent);
        reported = roles;
        reportAt = Deadline.after(REPORT);
    }

    public PartitionRouter<C, R> router() {
        return router;
    }

    public PartitionHost<C, R> host() {
        return host;
    }

    public GroupHandle<?, ?> tableHandle() {
        return host.table().handle();
    }

    public PartitionStatuses statuses() {
        return new PartitionStatuses(host, this::view);
    }

    /** Why a replica on this node has failed for good, so that only a restart helps. */
    public Optional<String> failure() {
        for (RunningReplica<C, R> each : replicas.running().values()) {
            if (each.handle().serving() instanceof ServingState.Poisoned failed) {
                return Optional.of(each.shared().group() + ": " + failed.cause());
            }
        }
        return Optional.empty();
    }

    public PartitionsView view() {
        return presence.view(table.newest(), reports.all());
    }

    /** Empty unless this node runs a replica of the partition. */
    public Optional<GroupHandle<C, R>> replica(int partition) {
        return running(partition).map(RunningReplica::handle);
    }

    public Optional<RunningReplica<C, R>> running(int partition) {
        return Optional.ofNullable(replicas.running().get(partition));
    }

    /** Registers something with each replica that runs now or later. */
    public Registration onEachReplica(Function<RunningReplica<C, R>, Registration> registering) {
        return replicas.onEach(registering);
    }

    /** Whether any partition serves, as far as this node knows. */
    public boolean serves() {
        return verdict(false, false).serving() > 0;
    }

    /**
     * See {@link ReadinessRules}.
     *
     * @param ofTable the readiness of this node's replica of the table
     */
    public Readiness readiness(boolean tableServes, Readiness ofTable) {
        ReadinessRules.Verdict verdict = verdict(tableServes, ofTable.ready());
        Placement placement = table.newest();
        if (placement.rows().isEmpty() && ofTable.ready()) {
            return new Readiness(false, "the partitions wait for all initial nodes");
        }
        if (placement.rows().isEmpty() || verdict.awaitsTable()) return ofTable;
        if (!verdict.awaited().isEmpty()) {
            return new Readiness(
                    false,
                    "these partitions have no leader, or their replicas here are not ready: "
                            + String.join(
                                    ", ", verdict.awaited().stream().map(host::nameOf).toList()));
        }
        long own =
                placement.rows().stream().filter(row -> row.nodes().contains(host.here())).count();
        return new Readiness(
                verdict.ready(),
                verdict.serving() == host.count()
                        ? "all " + own + " replicas of partitions here are ready"
                        : verdict.serving() + " of " + host.count() + " partitions serve");
    }

    private ReadinessRules.Verdict verdict(boolean tableServes, boolean tableReady) {
        PartitionsView view = view();
        return ReadinessRules.ALL.of(
                view.table(),
                host.here(),
                (node, p) -> node.equals(host.here()) ? ownState(p) : view.state(node, p),
                tableServes,
                tableReady);
    }

    private ReadinessRules.State ownState(int partition) {
        return running(partition)
                .map(replica -> NodeReport.Replica.of(partition, replica.shared()).state())
                .orElse(ReadinessRules.State.UNFIT);
    }

    /** Starts or cancels the draining of a node. {@code Done} does not wait for the moves. */
    public CompletionStage<Outcome<Placement>> drain(
            String node, boolean draining, Duration within) {
        return table.submit(new PlacementChange.Drain(node, draining), within);
    }

    /** Rejects a change of the table's members that would stop a node with replicas. */
    public CompletionStage<Optional<Rejection>> whyNot(MemberChange change, Duration within) {
        Set<ReplicaId> leaving =
                change instanceof MemberChange.Remove c
                        ? c.replicas()
                        : change instanceof MemberChange.Replace c ? Set.of(c.voter()) : Set.of();
        if (leaving.isEmpty()) return CompletableFuture.completedFuture(Optional.empty());
        return table.read(within).thenApply(read -> whyNeeded(leaving, read));
    }

    private static Optional<Rejection> whyNeeded(Set<ReplicaId> nodes, Outcome<Placement> read) {
        if (read instanceof Outcome.Rejected<Placement> rejected) {
            return Optional.of(rejected.rejection());
        }
        return nodes.stream()
                .flatMap(node -> read.orElseThrow().whyNeeded(node.name()).stream())
                .findFirst()
                .map(Rejection.Failed::new);
    }

    /**
     * Makes all partitions take a snapshot while no message is in flight, and returns their
     * entries. A node that is cut off may still deliver, so the caller has to check the {@link
     * MessageCut}.
     */
    public CompletionStage<Outcome<List<EntryId>>> snapshotAll(Duration within) {
        Deadline end =
                Deadline.after(
                        within.compareTo(MessageGate.PAUSE_MAX) < 0
                                ? within
                                : MessageGate.PAUSE_MAX);
        return table.submit(new PlacementChange.Pause(), end.left())
                .thenCompose(
                        paused ->
                                paused instanceof Outcome.Done<Placement> done
                                        ? markAndResume(done.result().pause(), end)
                                        : CompletableFuture.completedFuture(
                                                Requester.notDone(paused)));
    }

    private CompletionStage<Outcome<List<EntryId>>> markAndResume(long pause, Deadline end) {
        PlacementChange resume = new PlacementChange.Resume(pause);
        return markWhenQuiet(pause, end)
                .thenCompose(
                        marked ->
                                table.submit(resume, TableClient.TIMEOUT)
                                        .thenApply(resumed -> marked));
    }

    private CompletionStage<Outcome<List<EntryId>>> markWhenQuiet(long pause, Deadline end) {
        List<String> delivering = view().notQuiet(pause);
        if (delivering.isEmpty()) {
            return PartitionRouter.all(host.count(), p -> mark(p, end.left()))
                    .thenApply(this::entries);
        }
        if (end.isOver()) {
            return Requester.rejected(
                    new Rejection.NotServing(
                            "not all nodes have paused their messages in time: check "
                                    + String.join(", ", delivering)));
        }
        if (table.newest().pause() != pause) {
            return Requester.rejected(new Rejection.NotServing("another backup is running"));
        }
        return Callbacks.after(RETRY_INTERVAL).thenCompose(waited -> markWhenQuiet(pause, end));
    }

    /** Makes the replicas of one partition take a snapshot. */
    public CompletionStage<Outcome<EntryId>> mark(int partition, Duration within) {
        return router.partition(partition).requester().requestEntry(new Operation.Mark(), within);
    }

    private Outcome<List<EntryId>> entries(List<Outcome<EntryId>> marks) {
        for (int p = 0; p < marks.size(); p++) {
            if (marks.get(p) instanceof Outcome.Done<EntryId>) continue;
            return new Outcome.Rejected<>(
                    new Rejection.NotServing(
                            host.nameOf(p)
                                    + " took no snapshot: "
                                    + new NotDone(marks.get(p)).getMessage()));
        }
        return new Outcome.Done<>(marks.stream().map(Outcome::orElseThrow).toList(), EntryId.ZERO);
    }
}
