package io.ringfence.protocol.internal.partition;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides whether a node with partitions takes traffic, and whether a rollout may stop the next
 * node (ADR 0070). Mutation tests override its decisions, which only this package can do.
 */
public class ReadinessRules {
    public static final ReadinessRules ALL = new ReadinessRules();

    /** The state of one replica. */
    public enum State {
        /** It votes, and has about all entries of a leader that serves. */
        READY,
        /** It could vote, but has no leader or is behind. Also a replica without a report. */
        WAITING,
        /** It cannot vote: its node is down, or it has failed, is starting or is being rebuilt. */
        UNFIT
    }

    /** The replicas as one node sees them. */
    public interface States {
        State of(String node, int partition);
    }

    /**
     * Whether a node is ready.
     *
     * @param serving the number of partitions that serve
     * @param awaited the partitions whose replicas on the node keep it from being ready
     */
    public record Verdict(int serving, List<Integer> awaited, boolean awaitsTable) {
        public boolean ready() {
            return serving > 0 && awaited.isEmpty() && !awaitsTable;
        }
    }

    ReadinessRules() {}

    /**
     * @param tableServes whether the node knows a serving leader of the table
     * @param tableReady whether its replica of the table is ready, or is a learner of that leader
     */
    public final Verdict of(
            Placement table, String node, States states, boolean tableServes, boolean tableReady) {
        List<Row> rows = table.rows();
        long serving =
                IntStream.range(0, rows.size())
                        .filter(p -> count(rows.get(p), p, states, State.READY) > 0)
                        .count();
        List<Integer> awaited =
                IntStream.range(0, rows.size())
                        .filter(p -> rows.get(p).nodes().contains(node))
                        .filter(
                                p ->
                                        awaits(
                                                states.of(node, p),
                                                hasMajority(rows.get(p), p, states)))
                        .boxed()
                        .toList();
        return new Verdict((int) serving, awaited, awaitsTable(tableServes, tableReady));
    }

    /**
     * A partition without a majority does not count against its sound replicas. A rollout still
     * waits, because the nodes of the unfit replicas are not ready.
     */
    boolean awaits(State own, boolean majority) {
        return own == State.UNFIT || (own == State.WAITING && majority);
    }

    /** Requests do not need the table, but a rollout waits for a replica that can catch up. */
    boolean awaitsTable(boolean serves, boolean ready) {
        return serves && !ready;
    }

    private static boolean hasMajority(Row row, int partition, States states) {
        return 2 * count(row, partition, states, State.UNFIT) < row.nodes().size();
    }

    private static long count(Row row, int partition, States states, State state) {
        return row.nodes().stream().filter(node -> states.of(node, partition) == state).count();
    }
}
