package io.ringfence.protocol.leader;

import io.ringfence.protocol.Program;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Standing;
import io.ringfence.protocol.SteadyTime;
import io.ringfence.protocol.effects.EntryEffects;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * The rules of rolling upgrades. Commands are applied under the active state machine version, which
 * rises once every member has reported a higher one. A replica that does not support the active
 * version or an entry halts, and cannot serve. The data format rises in the same way, and in the
 * same kind of entry (ADR 0049).
 */
final class LeaderVersions {
    private LeaderVersions() {}

    /** The entry to append; empty unless all members reported a higher version or data format. */
    static Optional<Content.VersionRaised> next(
            LeaderStep step, LeaderSnapshots snapshots, int formatMax) {
        Log log = step.replication().log();
        int version = Math.max(log.version(), common(step, p -> p.program().version()));
        int format =
                Math.max(
                        log.format(),
                        Math.min(formatMax, common(step, LeaderVersions::knownFormat)));
        boolean higher = version > log.version() || format > log.format();
        if (!higher || version == 0) return Optional.empty();
        // Without a snapshot all replicas have replayed the whole log, and have the original order.
        boolean reorders = log.format() == 0 && format > 0 && snapshots.mayExist(step);
        return Optional.of(new Content.VersionRaised(version, format, reorders));
    }

    /**
     * Every group needs the data format of clock steps. While a member lacks it, a group that uses
     * neither timers nor outboxes stays in the format before theirs, as under an earlier leader.
     */
    static int wantedFormat(LeaderStep step) {
        if (allKnow(step, SteadyTime.FORMAT)) return SteadyTime.FORMAT;
        boolean effects =
                LeaderCommands.deciding(step.replication())
                        .filter(state -> state.machine().usesEffects())
                        .isPresent();
        return effects ? EntryEffects.FORMAT : EntryEffects.FORMAT - 1;
    }

    static boolean allKnow(LeaderStep step, int format) {
        return common(step, LeaderVersions::knownFormat) >= format;
    }

    /** Why a decision cannot have timers or outboxes yet. */
    static String withoutEffects(LeaderStep step) {
        List<String> missing = new ArrayList<>();
        for (ReplicaId member : step.members().all()) {
            Progress p = step.replication().progress().get(member);
            if (p == null || knownFormat(p) < EntryEffects.FORMAT) missing.add(member.name());
        }
        return "timers and outboxes need data format "
                + EntryEffects.FORMAT
                + ", which is activated once all members are connected and run a Ringfence that"
                + " supports it; waiting for "
                + String.join(", ", missing);
    }

    /** A member whose stream was closed may be rolling back to an earlier release. */
    private static int knownFormat(Progress p) {
        boolean closed = !p.open() && p.standing().isPresent();
        return closed ? 0 : p.program().format();
    }

    private static int common(LeaderStep step, ToIntFunction<Progress> known) {
        int common = Integer.MAX_VALUE;
        for (ReplicaId member : step.members().all()) {
            Progress p = step.replication().progress().get(member);
            common = Math.min(common, p == null ? 0 : known.applyAsInt(p));
        }
        return common;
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
        if (builtIn && log.format() < SteadyTime.FORMAT) return Optional.empty();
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
        List<String> silent = new ArrayList<>();
        for (ReplicaId member : step.members().all()) {
            Progress p = step.replication().progress().get(member);
            if (p == null || p.program().version() == 0) silent.add(member.name());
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
