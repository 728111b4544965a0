package io.ringfence.internal.membership;

import akka.cluster.UniqueAddress;
import io.ringfence.internal.context.ReplicaIdentity;
import io.ringfence.internal.context.ReplicaIdentity.Stranger;
import io.ringfence.internal.context.ReplicaIdentity.Verdict;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.identity.GroupIdentity;
import io.ringfence.protocol.replica.GroupRecovery;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the replicas of this node with those of the same name on other nodes.
 *
 * @param own the replicas on this node, by their group
 */
record Namesakes(ReplicaId here, Map<String, ReplicaIdentity> own, Collection<Peer> peers) {
    /**
     * What another node has said of its replicas.
     *
     * @param groups only those whose replicas have read their journals
     * @param present false if the node has left the cluster
     */
    record Peer(
            UniqueAddress member,
            ReplicaId replica,
            Map<String, GroupIdentity> groups,
            boolean present) {
        String name() {
            return replica + " at " + member.address().hostPort().replaceFirst(".*@", "");
        }
    }

    /** Two identities of one name that cannot belong to one group. */
    private record Conflict(String group, GroupIdentity ours, GroupIdentity theirs, Peer peer) {}

    /** A partition also avoids the nodes of another placement table. */
    Verdict verdict(String group, boolean compared, Set<UniqueAddress> starting) {
        Optional<String> table = own.get(group).table().map(ReplicaIdentity.Table::group);
        List<Conflict> conflicts =
                Stream.concat(table.stream(), Stream.of(group)).flatMap(this::conflicts).toList();
        Set<UniqueAddress> strangers = new HashSet<>();
        Set<UniqueAddress> present = new HashSet<>();
        for (Conflict each : conflicts) {
            strangers.add(each.peer().member());
            if (each.peer().present()) present.add(each.peer().member());
        }
        Optional<String> superseded =
                own.get(group)
                        .verdict()
                        .superseded()
                        .or(
                                () ->
                                        conflicts.stream()
                                                .filter(
                                                        each ->
                                                                each.theirs()
                                                                        .supersedes(each.ours()))
                                                .findFirst()
                                                .map(this::whyStopped));
        return new Verdict(compared, strangers, present, starting, superseded, named(group));
    }

    /** Whether that node has a replica that is a stranger to one on this node. */
    boolean isStranger(Peer peer) {
        return own.keySet().stream().anyMatch(group -> conflict(group, peer).isPresent());
    }

    private Stream<Conflict> conflicts(String group) {
        return peers.stream().flatMap(peer -> conflict(group, peer).stream());
    }

    private Optional<Conflict> conflict(String group, Peer peer) {
        GroupIdentity theirs = peer.groups().getOrDefault(group, GroupIdentity.NONE);
        return own.get(group)
                .own()
                .filter(theirs::isStrangerTo)
                .map(ours -> new Conflict(group, ours, theirs, peer));
    }

    /** One sentence for each node. A placement table also names the strangers of its partitions. */
    private List<Stranger> named(String group) {
        Map<String, Stranger> byNode = new TreeMap<>();
        Stream.concat(Stream.of(group), partitionsOf(group))
                .flatMap(this::conflicts)
                .forEach(
                        each ->
                                byNode.merge(
                                        each.peer().name(),
                                        new Stranger(sentence(each), each.peer().present()),
                                        (one, other) ->
                                                other.present() && !one.present() ? other : one));
        return List.copyOf(byNode.values());
    }

    private Stream<String> partitionsOf(String table) {
        return own.keySet().stream()
                .filter(
                        group ->
                                own.get(group)
                                        .table()
                                        .filter(its -> its.group().equals(table))
                                        .isPresent());
    }

    private String sentence(Conflict c) {
        String node =
                "The node " + c.peer().name() + (c.peer().present() ? "" : ", which has left,");
        if (!c.theirs().isFinal()) {
            return ("%s was restored or recovered while the group %s kept its data here, and is"
                            + " ignored. To keep this group, stop that node, and %s. To replace"
                            + " this group, stop all nodes, and finish the restore or the recovery")
                    .formatted(node, c.group(), emptying(c.group(), c.peer().replica()));
        }
        if (!c.ours().isFinal()) {
            return ("%s still has data of the group %s from before the restore or the recovery on"
                            + " %s, and is ignored. Stop that node. If it is to be a member, %s")
                    .formatted(node, c.group(), here, emptying(c.group(), c.peer().replica()));
        }
        if (c.theirs().supersedes(c.ours())) {
            return "%s belongs to a later group named %s".formatted(node, c.group());
        }
        return c.ours().supersedes(c.theirs())
                ? "%s belongs to an earlier group named %s, and is ignored. Keep that node stopped"
                        .formatted(node, c.group())
                : ("%s belongs to another group named %s, and is ignored. Stop the nodes of the"
                                + " group that you do not want")
                        .formatted(node, c.group());
    }

    private String whyStopped(Conflict c) {
        return ("%s has data of an earlier group named %s (%s), which a restore or a recovery has"
                        + " replaced by the group of the node %s (%s). Keep this node stopped. If"
                        + " it is to be a member of the later group, %s. If the later group is a"
                        + " mistake, stop its nodes, and start this node again")
                .formatted(
                        here,
                        c.group(),
                        c.ours(),
                        c.peer().name(),
                        c.theirs(),
                        emptying(c.group(), here));
    }

    /** The partitions beside a placement table may be the only copies, so those are kept. */
    private String emptying(String group, ReplicaId replica) {
        return own.get(group).isTable()
                ? "finish the restore or the recovery there, or start it with a new data directory"
                : "run " + GroupRecovery.emptyCommand(group, replica);
    }
}
