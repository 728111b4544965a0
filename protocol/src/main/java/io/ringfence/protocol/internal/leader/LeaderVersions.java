package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local.GroupRelease;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.types.Rollback;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * The rules of rolling upgrades. Commands are applied under the active state machine version, which
 * rises once every member has reported a higher one. A replica that does not support the active
 * version or an entry halts, and cannot serve. The data format and the shape change in the same
 * way, and in the same kind of entry (ADR 0049, ADR 0072).
 */
final class LeaderVersions {
    private LeaderVersions() {}

    /** The entry to append; empty unless all members support something that is not active. */
    static Optional<Content.VersionRaised> next(SafetyRules rules, LeaderStep step) {
        Log log = step.replication().log();
        Program common =
                step.state()
                        .groupRelease()
                        .map(group -> followed(step, group))
                        .orElseGet(() -> common(rules, step));
        int version = Math.max(log.version(), common.version());
        int format = Math.max(log.format(), common.format());
        TypeShape shape = rules.runsIn(common.format()) ? common.shape() : log.shape();
        boolean other =
                version > log.version() || format > log.format() || !shape.hasTypesOf(log.shape());
        if (!other || version == 0 || !rules.runsIn(format)) return Optional.empty();
        // A partition may skip a shape, so it takes the defaults that its group has stored.
        boolean taken = step.state().groupRelease().isPresent();
        return Optional.of(
                new Content.VersionRaised(
                        version,
                        format,
                        false,
                        taken
                                ? TypeComparison.followed(shape, log.shape())
                                : TypeComparison.activated(shape, log.shape())));
    }

    /** What all members support. */
    private static Program common(SafetyRules rules, LeaderStep step) {
        TypeShape own = own(step).shape();
        int alike = members(step, p -> p.shape().hasTypesOf(own)).size();
        boolean agreed =
                rules.agreeOnShape(alike, step.members().all().size())
                        && !rules.keepsLaterShape(
                                Rollback.is(own, step.replication().log().shape()));
        return new Program(
                false,
                lowest(step, Program::version),
                Math.min(Feature.HIGHEST_FORMAT, lowest(step, Program::format)),
                agreed ? own : LeaderTypes.duringRollout(step),
                false);
    }

    /**
     * The leader's node may be behind in the group's log, so a partition that has a shape moves
     * only to the leader's own. A node that was rolled back leaves the activation to another
     * leader.
     */
    private static Program followed(LeaderStep step, GroupRelease group) {
        Program own = own(step);
        if (own.version() < group.version() || own.format() < group.format()) return Program.VOTER;
        TypeShape shape = step.replication().log().shape();
        boolean follows = shape.isEmpty() || own.shape().hasTypesOf(group.shape());
        if (follows && !shape.hasTypesOf(group.shape())) shape = group.shape();
        return new Program(false, group.version(), group.format(), shape, false);
    }

    /** A new group has no earlier release to go back to, and a partition follows its group. */
    static boolean awaitsOperator(LeaderStep step) {
        return isManual(step)
                && step.state().groupRelease().isEmpty()
                && !isNew(step.replication().log());
    }

    /** Whether the log has only no-op entries, after the conversion of an empty log at most. */
    static boolean isNew(Log log) {
        if (!log.base().equals(EntryId.ZERO)) return false;
        Content least = Content.VersionRaised.converting(Log.EMPTY, false);
        for (Entry entry : log.range(Index.of(1), log.lastId().index())) {
            boolean converts = entry.index().value() == 1 && entry.content().equals(least);
            if (!converts && !(entry.content() instanceof Content.NoOp)) return false;
        }
        return true;
    }

    static boolean isManual(LeaderStep step) {
        return !members(step, Program::manual).isEmpty();
    }

    /** What the leader's own node has reported. */
    static Program own(LeaderStep step) {
        return step.replication().progress().get(step.localReplica()).program();
    }

    /** The members whose current report meets the condition. */
    static List<String> members(LeaderStep step, Predicate<Program> condition) {
        List<String> names = new ArrayList<>();
        for (ReplicaId member : step.members().all()) {
            if (condition.test(reported(step, member))) names.add(member.name());
        }
        return names;
    }

    /** A member whose stream was closed may be rolling back to an earlier release. */
    static Program reported(LeaderStep step, ReplicaId member) {
        Progress p = step.replication().progress().get(member);
        boolean closed = p == null || (!p.open() && p.standing().isPresent());
        return closed ? Program.VOTER : p.program();
    }

    private static int lowest(LeaderStep step, ToIntFunction<Program> known) {
        int lowest = Integer.MAX_VALUE;
        for (ReplicaId member : step.members().all()) {
            lowest = Math.min(lowest, known.applyAsInt(reported(step, member)));
        }
        return lowest;
    }

    /** Why a leader could not serve from that replica; empty if no obstacle is known. */
    static Optional<String> obstacle(LeaderStep step, Progress p) {
        if (p.halted().isPresent()) return p.halted();
        int version = step.replication().log().version();
        Program program = p.program();
        // A replica without an open stream has not reported its version yet.
        if (!p.open()) return Optional.empty();
        if (program.version() >= version) return unknownFormat(step.replication().log(), p);
        return Optional.of(
                p.replica()
                        + " supports the state machine up to version "
                        + program.version()
                        + ", and the group uses version "
                        + version
                        + ": it needs a later release");
    }

    private static Optional<String> unknownFormat(Log log, Progress p) {
        int known = p.program().format();
        if (known >= log.format()) return Optional.empty();
        return Optional.of(
                p.replica()
                        + " supports data formats up to "
                        + known
                        + ", but the group uses data format "
                        + log.format()
                        + ": upgrade Ringfence on that node");
    }

    /** Why a new group has no version yet. */
    static String missingVersions(LeaderStep step) {
        List<String> silent = members(step, p -> p.format() < Feature.OLDEST_FORMAT);
        if (silent.isEmpty()) {
            return "the first version is not active yet: " + LeaderTypes.remedy(step);
        }
        return "an event-sourced state machine needs all members on a release that supports"
                + " it, and a response from each; missing: "
                + String.join(", ", silent);
    }

    /** Whether another responsive voter could serve, so that a leadership transfer would help. */
    static boolean otherCanServe(LeaderStep step) {
        Replication r = step.replication();
        for (Progress p : r.progress().values()) {
            boolean here = p.replica().equals(step.localReplica());
            boolean voter = p.standing().filter(by -> isVoter(step, by)).isPresent();
            boolean responsive = p.open() && LeaderQuorum.isResponsive(step, p);
            boolean upToDate = !p.match().isBefore(r.fence());
            if (!here && voter && responsive && upToDate && obstacle(step, p).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isVoter(LeaderStep step, Standing by) {
        return SafetyRules.ALL.acknowledgementCounts(by, step.members());
    }
}
