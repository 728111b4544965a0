package io.ringfence.protocol.internal.partition;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Where one partition is.
 *
 * @param nodes those with a voting replica, the preferred leader first
 * @param bootstrapped whether a leader has served, after which an empty replica may only join
 * @param epoch with {@code index}, the commit position of the last report of a leader
 */
public record Row(
        List<String> nodes, Optional<Move> move, boolean bootstrapped, long epoch, long index) {
    /** A replica on another node replaces that on one node, or {@link Placement#grows joins} it. */
    public record Move(String from, String to) {}

    public Row {
        nodes = List.copyOf(nodes);
    }

    /** Whether the node has a replica, or is receiving one. */
    public boolean involves(String node) {
        return nodes.contains(node) || isMovingTo(node);
    }

    boolean isMovingTo(String node) {
        return move.filter(m -> m.to().equals(node)).isPresent();
    }

    boolean hasVoters(Collection<String> voters) {
        return new TreeSet<>(nodes).equals(new TreeSet<>(voters));
    }

    Row with(Optional<Move> other) {
        return new Row(nodes, other, bootstrapped, epoch, index);
    }

    Row ledBy(String leader) {
        List<String> ordered = new ArrayList<>(nodes);
        ordered.remove(leader);
        ordered.add(0, leader);
        return new Row(ordered, move, bootstrapped, epoch, index);
    }

    /** The row after a leader's report. The partition's log is right, whatever the row said. */
    Row reported(List<String> voters, long atEpoch, long atIndex) {
        if (atEpoch < epoch || (atEpoch == epoch && atIndex < index)) return this;
        List<String> ordered = new ArrayList<>(nodes);
        ordered.retainAll(voters);
        voters.stream().filter(voter -> !nodes.contains(voter)).forEach(ordered::add);
        Optional<Move> open =
                move.filter(m -> voters.contains(m.from()) && !voters.contains(m.to()));
        return new Row(ordered, open, true, atEpoch, atIndex);
    }
}
