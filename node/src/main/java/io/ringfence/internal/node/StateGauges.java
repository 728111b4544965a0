package io.ringfence.internal.node;

import io.ringfence.ReplicaRole;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.context.ReplicaStatusMapper;
import io.ringfence.internal.replica.metrics.Labels;
import io.ringfence.internal.replica.metrics.MeterFactory;
import io.ringfence.internal.replica.state.SnapshotSegments;
import io.ringfence.internal.replica.state.StateStorage;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;

/** Gauges over {@link PublishedState}, computed on each read. */
public final class StateGauges {
    private final MeterFactory meters;
    private final PublishedState published;

    private StateGauges(MeterFactory meters, PublishedState published) {
        this.meters = meters;
        this.published = published;
    }

    public static void register(MeterFactory meters, PublishedState published) {
        StateGauges gauges = new StateGauges(meters, published);
        gauges.registerLog();
        gauges.registerMembers();
        gauges.registerSnapshots();
        gauges.registerServing();
        gauges.registerTasks();
    }

    public static void register(MeterFactory meters, StateStorage storage) {
        meters.gauge(
                "ringfence.segments.damaged",
                "Segments of its entities that wait for their repair.",
                () -> storage.segments().map(SnapshotSegments::damaged).orElse(0));
    }

    private void registerLog() {
        gauge("ringfence.term", "The replica's durable term.", v -> v.state().term().value());
        gauge(
                "ringfence.last.index",
                "The index of the last entry of its log.",
                v -> v.state().log().lastId().index().value());
        gauge(
                "ringfence.commit.index",
                "The highest index that the replica knows to be committed.",
                v -> v.state().commitIndex().max(v.volatileState().commitIndex()).value());
        gauge(
                "ringfence.applied.index",
                "The last index that the replica's state machine applied.",
                v -> v.applied().index().value());
        gauge(
                "ringfence.log.entries",
                "Entries that its log holds, in memory.",
                v -> v.state().log().size());
        bytesGauge("ringfence.log.size", "Their size.", v -> v.state().log().sizeBytes());
        bytesGauge(
                "ringfence.log.limit",
                "The size at which its log is full.",
                v -> v.volatileState().logLimit().bytes());
        gauge(
                "ringfence.quarantined",
                "1 while it is quarantined for damage.",
                v -> v.state().recovery().quarantine().isPresent() ? 1 : 0);
    }

    private void registerMembers() {
        gauge("ringfence.voters", "Replicas that vote.", v -> members(v, m -> m.voters().size()));
        gauge(
                "ringfence.voters.before",
                "Replicas that voted before the membership change in progress, or 0.",
                v -> members(v, m -> m.before().size()));
        gauge(
                "ringfence.learners",
                "Replicas that receive the log and do not vote.",
                v -> members(v, m -> m.learners().size()));
    }

    private static int members(PublishedState.View view, ToIntFunction<Members> count) {
        ReplicaState s = view.state();
        return s.founding()
                .map(f -> count.applyAsInt(s.log().memberHistory().members(f)))
                .orElse(0);
    }

    private void registerSnapshots() {
        gauge(
                "ringfence.snapshot.index",
                "The entry of its newest snapshot.",
                v -> v.state().snapshot().map(s -> s.index().value()).orElse(0L));
        gauge(
                "ringfence.snapshot.failing",
                "1 from a failed snapshot until a later one succeeds.",
                v -> published.snapshotFailure().isPresent() ? 1 : 0);
        bytesGauge(
                "ringfence.snapshot.size",
                "The size of its newest snapshot.",
                v -> v.state().snapshot().map(Snapshot::bytes).orElse(0L));
        meters.gauge(
                "ringfence.snapshot.age",
                "seconds",
                "Time since the entry of its newest snapshot, or 0 without one.",
                () -> value(this::ageSeconds));
        bytesGauge(
                "ringfence.resync.stored",
                "Bytes received of the snapshot in transfer, or 0.",
                v -> v.volatileState().resync().map(Resync::storedBytes).orElse(0L));
        bytesGauge(
                "ringfence.resync.size",
                "The size of that snapshot.",
                v -> v.volatileState().resync().map(Resync::bytes).orElse(0L));
    }

    private double ageSeconds(PublishedState.View view) {
        return view.state()
                .snapshot()
                .map(s -> meters.clock().wallTime() - s.position().stampMillis())
                .map(millis -> Math.max(0, millis) / 1_000.0)
                .orElse(0.0);
    }

    private void registerTasks() {
        meters.gauge(
                "ringfence.task.overdue",
                "seconds",
                "How long a leader task has outlived its epoch, or 0.",
                () -> published.overdueTasks().ageMillis() / 1e3);
    }

    private void registerServing() {
        meters.gauge(
                "ringfence.epoch",
                "The epoch that serves, as far as this node knows, or 0.",
                this::epoch);
        for (String state : List.of("serving", "not-serving", "poisoned")) {
            oneOf("ringfence.serving", "state", state, () -> nameOf(published.serving()));
        }
        for (ReplicaRole role : EnumSet.complementOf(EnumSet.of(ReplicaRole.UNKNOWN))) {
            oneOf("ringfence.role", "role", role.label(), this::role);
        }
        for (LeaderPhase phase : LeaderPhase.values()) {
            oneOf("ringfence.phase", "phase", Labels.of(phase), this::phase);
        }
    }

    private double epoch() {
        return published.serving() instanceof ServingState.Serving s ? s.epoch().value() : 0;
    }

    static String nameOf(ServingState serving) {
        if (serving instanceof ServingState.Serving) return "serving";
        if (serving instanceof ServingState.NotServing) return "not-serving";
        if (serving instanceof ServingState.Poisoned) return "poisoned";
        throw new AssertionError("no name for " + serving);
    }

    private String role() {
        return published
                .replica()
                .map(
                        view ->
                                ReplicaStatusMapper.role(
                                        view.state(), view.volatileState(), published))
                .map(ReplicaRole::label)
                .orElse("");
    }

    private String phase() {
        return published.phase().map(Labels::of).orElse("");
    }

    private void oneOf(String name, String label, String value, Supplier<String> current) {
        meters.with(label, value)
                .gauge(
                        name,
                        "1 for the " + label + " that it is in, 0 for the others.",
                        () -> current.get().equals(value) ? 1 : 0);
    }

    private void gauge(
            String name, String description, ToDoubleFunction<PublishedState.View> value) {
        meters.gauge(name, description, () -> value(value));
    }

    private void bytesGauge(
            String name, String description, ToDoubleFunction<PublishedState.View> value) {
        meters.gauge(name, "bytes", description, () -> value(value));
    }

    /** 0 until the replica has replayed its journal. */
    private double value(ToDoubleFunction<PublishedState.View> value) {
        return published.replica().map(value::applyAsDouble).orElse(0.0);
    }
}
