package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.Local.GroupRelease;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.types.TypeReaders;
import io.ringfence.protocol.internal.values.Program;
import java.util.ArrayList;
import java.util.List;

/** Keeps the leader's decisions readable for all members while releases differ (ADR 0072). */
final class LeaderTypes {
    private LeaderTypes() {}

    /** Runs at each tick and handshake, so that a command need not look at the members. */
    @SuppressWarnings("ReferenceEquality") // a change gives another instance
    static void updateReaders(SafetyRules rules, LeaderStep step) {
        SpeculativeState ahead = step.replication().ahead().orElse(null);
        if (ahead == null) return;
        SpeculativeState limited = ahead.readBy(readers(rules, step));
        if (limited != ahead) step.become(step.replication().with(limited));
    }

    /** A member's own shape counts besides the active one, because it may have retired a name. */
    private static TypeReaders readers(SafetyRules rules, LeaderStep step) {
        TypeShape own = LeaderVersions.own(step).shape();
        List<TypeShape> shapes = new ArrayList<>();
        shapes.add(rules.shapeOfAbsent(step.replication().log()));
        for (ReplicaId member : step.members().all()) {
            TypeShape reported = LeaderVersions.reported(step, member).shape();
            if (shapes.stream().noneMatch(reported::hasTypesOf)) shapes.add(reported);
        }
        shapes.removeIf(each -> each.isEmpty() || each.hasTypesOf(own));
        return new TypeReaders(
                List.copyOf(shapes),
                remedy(step),
                LeaderVersions.members(step, p -> p.shape().hasTypesOf(own)),
                rules.limitsWrites(KindMarks.of(step.replication().log().shape())));
    }

    /**
     * The shape while the members' releases differ: the active one. A group that has none yet takes
     * the one that all members read, or nothing would stand for a member that is down.
     */
    static TypeShape duringRollout(LeaderStep step) {
        TypeShape active = step.replication().log().shape();
        if (!active.isEmpty()) return active;
        List<TypeShape> all =
                step.members().all().stream()
                        .map(member -> LeaderVersions.reported(step, member).shape())
                        .toList();
        if (all.stream().anyMatch(TypeShape::isEmpty)) return active;
        return all.stream().filter(shape -> isReadByAll(shape, all)).findFirst().orElse(active);
    }

    private static boolean isReadByAll(TypeShape shape, List<TypeShape> readers) {
        return readers.stream().allMatch(each -> TypeComparison.of(shape, each).gaps().isEmpty());
    }

    /** The members, or all nodes of a partitioned group, that are down or run another release. */
    static List<String> behind(LeaderStep step) {
        Program own = LeaderVersions.own(step);
        return step.state()
                .groupRelease()
                .map(GroupRelease::behind)
                .orElseGet(() -> LeaderVersions.members(step, p -> !p.isSameRelease(own)));
    }

    /** What has to happen before the leader's release is active. */
    static String remedy(LeaderStep step) {
        List<String> behind = behind(step);
        boolean manual = LeaderVersions.isManual(step);
        if (behind.isEmpty()) return manual ? "run ringfence activate" : "it is being activated";
        return "start the release of "
                + step.localReplica()
                + " on "
                + String.join(", ", behind)
                + (manual ? ", and run ringfence activate" : "");
    }
}
