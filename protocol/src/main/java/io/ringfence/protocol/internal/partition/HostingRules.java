package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import java.util.Optional;

/**
 * Decides when a node starts, stops and deletes its replica of a partition (ADR 0070). Each step
 * follows from stored state, so the node may die between any two. Mutation tests override the
 * decisions that safety depends on, which only this package can do.
 */
public class HostingRules {
    public static final HostingRules ALL = new HostingRules();

    /** What a node has of a partition. */
    public enum Held {
        NOTHING,
        /** Data, whose replica is not running. */
        STORED,
        /** Data, whose replica was stopped to be deleted. */
        RETIRED,
        /** A running replica that never bootstraps a group. */
        JOINER,
        /** A running replica that bootstraps the group together with the others of its row. */
        FOUNDER
    }

    public enum Step {
        NONE,
        /** Gather {@link Evidence}, and ask again with it. */
        CONFIRM,
        START_JOINER,
        START_FOUNDER,
        /** Stop the replica, which then is {@link Held#STORED}. */
        STOP,
        /** Stop the replica, which then is {@link Held#RETIRED}. */
        RETIRE,
        DELETE
    }

    /**
     * The results of linearizable reads that started after the node's last step.
     *
     * @param current whether the read of the table succeeded, so that the row is not stale
     * @param members according to the partition's leader; empty without a response
     */
    public record Evidence(boolean current, Optional<Members> members) {}

    HostingRules() {}

    /** The node's next step. Without evidence the row may be stale. */
    public final Step next(Row row, String node, Held held, Optional<Evidence> evidence) {
        boolean runs = held == Held.JOINER || held == Held.FOUNDER;
        if (!row.involves(node) && (runs || held == Held.RETIRED)) {
            if (evidence.isEmpty()) return Step.CONFIRM;
            // A stopped replica cannot become a voter, so only the second confirmation is final.
            if (mayDelete(node, evidence.get())) return runs ? Step.RETIRE : Step.DELETE;
        }
        boolean founds = !row.bootstrapped() && row.nodes().contains(node);
        if (founds && held != Held.FOUNDER) {
            if (mayBootstrap(evidence)) return runs ? Step.STOP : Step.START_FOUNDER;
            if (evidence.isEmpty()) return Step.CONFIRM;
            return !runs && runsWithoutTable(held) ? Step.START_JOINER : Step.NONE;
        }
        // Data is run even if the table does not want it, because the partition may need its vote.
        boolean wanted = row.involves(node) || held != Held.NOTHING;
        return wanted && !runs ? Step.START_JOINER : Step.NONE;
    }

    /** Both the current table and the partition's leader say that the node is no member. */
    boolean mayDelete(String node, Evidence evidence) {
        return evidence.current()
                && evidence.members()
                        .filter(m -> !m.all().contains(ReplicaId.of(node)))
                        .isPresent();
    }

    /** After a restart, the node's copy of the table may not show the bootstrap yet. */
    boolean runsWithoutTable(Held held) {
        return held != Held.NOTHING;
    }

    /** By a stale row, former hosts would bootstrap a partition for the second time, empty. */
    boolean mayBootstrap(Optional<Evidence> evidence) {
        return evidence.filter(Evidence::current).isPresent();
    }
}
