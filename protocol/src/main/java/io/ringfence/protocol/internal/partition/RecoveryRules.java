package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.values.Roster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** How the table and the partitions continue from what {@link RecoveryChoice} chose (ADR 0071). */
public final class RecoveryRules {
    private static final String RECOVERED = "+";

    private RecoveryRules() {}

    /** The part of a table's nonce that recoveries keep; empty if the replica does not know it. */
    public static String cluster(ReplicaFinding table) {
        int end = table.groupNonce().indexOf(RECOVERED);
        return end < 0 ? table.groupNonce() : table.groupNonce().substring(0, end);
    }

    /** A recovery source has left its group, so it may take another replica to tell. */
    private static String cluster(RecoveryChoice table) {
        return table.found().stream()
                .filter(each -> each.hasEntries() && !each.groupNonce().isEmpty())
                .map(RecoveryRules::cluster)
                .findFirst()
                .orElse("");
    }

    /**
     * The events that make the chosen replica the only voter of a new table, and the other nodes
     * its learners. An ordinary bootstrap would need the initial nodes, which may all be gone.
     */
    public static List<Event> continueTable(
            String group, ReplicaState s, RecoveryChoice choice, String nonce, long wallMillis) {
        EntryId origin = s.log().lastId();
        Term term = GroupRecovery.firstEntryId(s.term(), origin, wallMillis).epoch();
        Incarnation fresh = Incarnation.first(nonce);
        GroupId id = new GroupId(group, cluster(choice) + RECOVERED + nonce);
        Founding founding = new Founding(id, term, only(s.replica(), fresh), origin);
        SortedMap<ReplicaId, Members.Aim> learners = new TreeMap<>();
        nodes(choice).forEach(node -> learners.put(ReplicaId.of(node), Members.Aim.NONE));
        learners.remove(s.replica());
        Entry members =
                Entry.of(
                        new EntryId(term, origin.index().next()),
                        s.log().stampMillis(),
                        new Content.MembersChanged(
                                new Members(founding.voters(), new TreeMap<>(), learners)));
        GroupId from = s.founding().map(Founding::group).orElse(id);
        return List.of(
                new Event.SetApart(from, fresh, term),
                new Event.GroupFounded(founding),
                new Event.EntriesAppended(origin, List.of(members), s.commitIndex()));
    }

    /** A node that has a log was added, even if the chosen log does not say so yet. */
    private static Stream<String> nodes(RecoveryChoice table) {
        return Stream.concat(
                table.best().orElseThrow().members().stream(),
                table.found().stream()
                        .filter(ReplicaFinding::hasEntries)
                        .map(ReplicaFinding::node));
    }

    /**
     * The first events of an emptied replica of the table. They make it wait for the chosen one,
     * where an uninitialized replica would bootstrap an empty table with the other initial nodes.
     */
    public static List<Event> awaitTable(String group, RecoveryChoice choice, String nonce) {
        ReplicaFinding chosen = choice.best().orElseThrow();
        Incarnation fresh = Incarnation.first(nonce);
        Founding provisional =
                new Founding(
                        new GroupId(group, cluster(choice) + RECOVERED),
                        Term.of(1),
                        only(ReplicaId.of(chosen.node()), fresh));
        return List.of(new Event.Started(fresh), new Event.RebuildStarted(provisional));
    }

    /**
     * The first events of a replica of the table after a restore. The table starts empty, but its
     * epochs are the fencing tokens of leader tasks, so they continue above those of the old table.
     */
    public static List<Event> restoreTable(String nonce, long wallMillis) {
        Term term = GroupRecovery.firstEntryId(Term.ZERO, EntryId.ZERO, wallMillis).epoch();
        return List.of(new Event.Started(Incarnation.first(nonce)), new Event.TermAdvanced(term));
    }

    /**
     * Like {@link #restoreTable}, for the one replica that the others take the backup's release
     * from. It is the recovery source of a log with that one entry. Otherwise the table would take
     * the running release for its first, which needs neither defaults nor a check.
     *
     * @param saved the positions of the backup's partitions
     */
    public static List<Event> restoreRelease(
            GroupId table, ReplicaId replica, List<LogPosition> saved, long wallMillis) {
        LogPosition newest = newest(saved);
        if (newest.shape().isEmpty()) return restoreTable(table.nonce(), wallMillis);
        Term term = GroupRecovery.firstEntryId(Term.ZERO, EntryId.ZERO, wallMillis).epoch();
        Incarnation first = Incarnation.first(table.nonce());
        TypeShape shape =
                KindMarks.common(saved.stream().map(LogPosition::shape).toList())
                        .in(newest.shape());
        Content release =
                new Content.VersionRaised(newest.version(), newest.format(), false, shape);
        Entry entry = Entry.of(new EntryId(term, Index.of(1)), 0, release);
        return List.of(
                new Event.Started(first),
                new Event.TermAdvanced(term),
                new Event.GroupFounded(new Founding(table, term, only(replica, first))),
                new Event.EntriesAppended(EntryId.ZERO, List.of(entry), Index.ZERO),
                new Event.SetApart(table, first.next(), term.next()));
    }

    /** A backup may fall into an activation. Shapes have no order, but a later one reads more. */
    private static LogPosition newest(List<LogPosition> all) {
        List<TypeShape> shapes = all.stream().map(LogPosition::shape).distinct().toList();
        return Collections.max(
                all,
                Comparator.comparingInt(LogPosition::format)
                        .thenComparingInt(LogPosition::version)
                        .thenComparingInt(each -> -unread(shapes, each.shape())));
    }

    private static int unread(List<TypeShape> shapes, TypeShape reader) {
        return shapes.stream()
                .map(each -> TypeComparison.of(each, reader))
                .mapToInt(each -> each.gaps().size() + each.unsealed().size())
                .sum();
    }

    private static SortedMap<ReplicaId, Incarnation> only(ReplicaId voter, Incarnation as) {
        SortedMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        voters.put(voter, as);
        return voters;
    }

    /**
     * The next change that lets a partition bootstrap from its recovery source. The row first gets
     * that node, which an old table may not know of, and loses the nodes that were drained because
     * they never return. After a late change, the new leader's report corrects the row.
     */
    public static Optional<PlacementChange> rowChange(
            Placement table, int partition, String source, Set<String> up) {
        Row row = table.rows().get(partition);
        List<String> nodes = new ArrayList<>(List.of(source));
        fill(table, nodes, row.nodes(), row.nodes().size(), up);
        fill(table, nodes, table.nodes().keySet(), row.nodes().size(), up);
        if (!row.hasVoters(nodes)) {
            return Optional.of(
                    new PlacementChange.Report(partition, nodes, row.epoch(), row.index()));
        }
        return row.bootstrapped()
                ? Optional.of(new PlacementChange.Recover(partition))
                : Optional.empty();
    }

    /**
     * Whether a founder has to start again, because its partition now bootstraps on other nodes.
     */
    public static boolean isOutdated(Roster founders, Row row) {
        return !row.bootstrapped()
                && !row.hasVoters(founders.voters().stream().map(ReplicaId::name).toList());
    }

    private static void fill(
            Placement table,
            List<String> nodes,
            Collection<String> from,
            int size,
            Set<String> up) {
        Comparator<String> order =
                Comparator.<String, Boolean>comparing(node -> !up.contains(node))
                        .thenComparingInt(
                                node ->
                                        table.zoneConflicts(
                                                Stream.concat(nodes.stream(), Stream.of(node))
                                                        .toList()))
                        .thenComparingInt(table::replicasOn);
        while (nodes.size() < size) {
            Optional<String> next =
                    from.stream()
                            .filter(node -> !nodes.contains(node) && !table.isDraining(node))
                            .min(order);
            if (next.isEmpty()) return;
            nodes.add(next.get());
        }
    }
}
