package io.ringfence.protocol.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Program;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Standing;
import io.ringfence.protocol.TypeShape;
import io.ringfence.protocol.format.Feature;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.message.Local.GroupRelease;
import io.ringfence.protocol.replica.SafetyRules;
import io.ringfence.protocol.types.Rollback;
import io.ringfence.protocol.types.TypeComparison;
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
    static Optional<Content.VersionRaised> next(
            SafetyRules rules, LeaderStep step, LeaderSnapshots snapshots, int formatMax) {
        Log log = step.replication().log();
        Program common =
                step.state()
                        .groupRelease()
                        .map(group -> followed(step, group))
                        .orElseGet(() -> common(rules, step, formatMax));
        int version = Math.max(log.version(), common.version());
        int format = Math.max(log.format(), common.format());
        TypeShape shape = Feature.SHAPES.isActive(common.format()) ? common.shape() : log.shape();
        boolean other =
                version > log.version() || format > log.format() || !shape.hasTypesOf(log.shape());
        if (!other || version == 0) return Optional.empty();
        // Without a snapshot all replicas have replayed the whole log, and have the original order.
        boolean reorders = log.format() == 0 && format > 0 && snapshots.mayExist(step);
        // A partition may skip a shape, so it takes the defaults that its group has stored.
        boolean taken = step.state().groupRelease().isPresent();
        return Optional.of(
                new Content.VersionRaised(
                        version,
                        format,
                        reorders,
                        taken
                                ? TypeComparison.followed(shape, log.shape())
                                : TypeComparison.activated(shape, log.shape())));
    }

    /** What all members support. */
    private static Program common(SafetyRules rules, LeaderStep step, int formatMax) {
        TypeShape own = own(step).shape();
        int alike = members(step, p -> p.shape().hasTypesOf(own)).size();
        boolean agreed =
                rules.agreeOnShape(alike, step.members().all().size())
                        && !rules.keepsLaterShape(
                                Rollback.is(own, step.replication().log().shape()));
        return new Program(
                false,
                lowest(step, Program::version),
                Math.min(formatMax, lowest(step, Program::format)),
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

    /**
     * A new group has no earlier release to go back to, and a partition follows its group. Without
     * a version, an event-sourced group could not even serve the operator's request.
     */
    static boolean awaitsOperator(LeaderStep step) {
        if (!isManual(step) || step.state().groupRelease().isPresent()) return false;
        Replication r = step.replication();
        Log log = r.log();
        if (log.version() > 0) return true;
        if (r.ahead().isEmpty() || LeaderCommands.deciding(r).isPresent()) return false;
        return !log.base().equals(EntryId.ZERO)
                || log.range(Index.of(1), log.lastId().index()).stream()
                        .anyMatch(entry -> entry.content() instanceof Content.Command);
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

    /**
     * Every group needs the data format of clock steps. While a member lacks it, a group that uses
     * neither timers nor outboxes stays in the format before theirs, as under an earlier leader.
     */
    static int wantedFormat(LeaderStep step) {
        int known = Math.min(lowest(step, Program::format), Feature.HIGHEST_FORMAT);
        if (Feature.CLOCK_STEPS.isActive(known)) return known;
        boolean effects =
                LeaderCommands.deciding(step.replication())
                        .filter(state -> state.machine().usesEffects())
                        .isPresent();
        return effects ? Feature.EFFECTS.format() : Feature.ORDERED_JSON.format();
    }

    /** Why a decision cannot have timers or outboxes yet. */
    static String withoutEffects(LeaderStep step) {
        List<String> missing = members(step, p -> !Feature.EFFECTS.isActive(p.format()));
        return "timers and outboxes need data format "
                + Feature.EFFECTS.format()
                + ", which is activated once all members are connected and run a Ringfence that"
                + " supports it; waiting for "
                + (missing.isEmpty() ? "ringfence activate" : String.join(", ", missing));
    }

    /** A member whose stream was closed may be rolling back to an earlier release. */
    static Program reported(LeaderStep step, ReplicaId member) {
        Progress p = step.replication().progress().get(member);
        boolean closed = p == null || (!p.open() && p.standing().isPresent());
        return closed ? Program.VOTER : p.program();
    }

    static int lowest(LeaderStep step, ToIntFunction<Program> known) {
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
        // A build that is older than data formats refuses the entry that activates one. A replica
        // that stored that entry and reports no format has a built-in state machine, and can serve
        // in the formats that change nothing for it.
        boolean builtIn = known == 0 && log.format(p.match()) == log.format();
        if (builtIn && !Feature.CLOCK_STEPS.isActive(log.format())) return Optional.empty();
        return Optional.of(
                p.replica()
                        + " supports data formats up to "
                        + known
                        + ", but the group uses data format "
                        + log.format()
                        + ": upgrade Ringfence on that node");
    }

    /** A status message that lists the members that block the first version. */
    static String missingVersions(LeaderStep step) {
        List<String> silent = members(step, p -> p.version() == 0);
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
