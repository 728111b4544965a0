package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Placement tables and members, from words with spaces between them. */
final class Tables {
    private Tables() {}

    /**
     * @param zones of r1, r2 and so on; a dash for none
     * @param rows the nodes of each partition
     */
    static Placement of(String zones, String... rows) {
        Placement table = Placement.EMPTY;
        for (String zone : words(zones)) {
            String node = "r" + (table.nodes().size() + 1);
            table = table.with(node, new Placement.Host(zone.replace("-", ""), false));
        }
        return table.with(
                Stream.of(rows)
                        .map(nodes -> new Row(words(nodes), Optional.empty(), true, 1, 1))
                        .toList());
    }

    /** All other nodes of the table are learners. */
    static Members members(Placement table, List<String> voters) {
        SortedMap<ReplicaId, Incarnation> voting = new TreeMap<>();
        SortedMap<ReplicaId, Members.Aim> learners = new TreeMap<>();
        table.nodes().keySet().forEach(node -> learners.put(ReplicaId.of(node), Members.Aim.NONE));
        voters.forEach(node -> voting.put(ReplicaId.of(node), Incarnation.first(node)));
        learners.keySet().removeAll(voting.keySet());
        return new Members(voting, new TreeMap<>(), learners);
    }

    static List<String> words(String text) {
        return text == null ? List.of() : List.of(text.split(" ", -1));
    }
}
