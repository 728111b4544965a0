package io.ringfence.internal.node.membership;

import akka.cluster.UniqueAddress;
import io.ringfence.api.internal.client.KnownGroups;
import io.ringfence.internal.node.membership.Precedence.Activity;
import io.ringfence.internal.node.membership.Precedence.Decision;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.internal.replica.context.ReplicaIdentity.Stranger;
import io.ringfence.internal.replica.context.ReplicaIdentity.Verdict;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import io.ringfence.protocol.internal.replica.GroupRecovery;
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
 * @param described what this node says of those that have read their journals
 * @param outdated the members whose build is too old for a rolling upgrade
 */
record Namesakes(
        ReplicaId here,
        Map<String, ReplicaIdentity> own,
        Map<String, Precedence.Replica> described,
        Collection<Peer> peers,
        Collection<Peer> outdated) {
    /**
     * What another node has said of its replicas.
     *
     * @param groups only those whose replicas have read their journals
     * @param present false if the node has left the cluster
     * @param reachable false if it has left, has exited, or does not respond
     */
    record Peer(
            UniqueAddress member,
            ReplicaId replica,
            Map<String, Precedence.Replica> groups,
            boolean present,
            boolean reachable) {
        String name() {
            return replica + " at " + member.address().hostPort().replaceFirst(".*@", "");
        }
    }

    /** Two identities of one name that cannot belong to one group. */
    private record Conflict(String group, GroupIdentity ours, GroupIdentity theirs, Peer peer) {}

    /** A partition also avoids the nodes of another placement table. */
    Verdict verdict(String group, boolean compared, Set<UniqueAddress> starting) {
        // First, so that a concurrent bootstrap shows either as a conflict or by this identity.
        GroupIdentity serving = serving(group);
        Optional<String> table = own.get(group).table().map(ReplicaIdentity.Table::group);
        List<Conflict> conflicts =
                Stream.concat(table.stream(), Stream.of(group)).flatMap(this::conflicts).toList();
        Set<UniqueAddress> strangers = new HashSet<>();
        Set<UniqueAddress> present = new HashSet<>();
        Optional<String> whyStopped = own.get(group).verdict().whyStopped();
        boolean waits = false;
        for (Conflict each : conflicts) {
            // Between two placement tables, the partitions follow the decision on the tables.
            if (!strangers.add(each.peer().member())) continue;
            if (each.peer().present()) present.add(each.peer().member());
            // The nodes that have not responded yet may be the ones that serve.
            Decision decision = compared ? decision(each) : Decision.PROCEED;
            waits |= decision == Decision.WAIT;
            if (decision == Decision.STOP && whyStopped.isEmpty()) {
                whyStopped = Optional.of(whyStopped(each));
            }
        }
        // Only a node that is starting gives way, so that one outdated node cannot stop a group.
        boolean starts = table.isEmpty() && !own.get(group).verdict().compared();
        for (Peer each : outdated) {
            strangers.add(each.member());
            present.add(each.member());
            if (starts && each.reachable() && whyStopped.isEmpty()) {
                whyStopped =
                        Optional.of(
                                here
                                        + " stops, because the node "
                                        + each.name()
                                        + KnownGroups.OUTDATED);
            }
        }
        return new Verdict(
                compared, strangers, present, starting, waits, whyStopped, serving, named(group));
    }

    private Decision decision(Conflict c) {
        Precedence.Replica ours = described.get(c.group());
        if (ours == null || !c.peer().reachable()) return Decision.PROCEED;
        List<Precedence.Replica> all =
                Stream.concat(Stream.of(ours), elsewhere(c.group())).toList();
        return Precedence.decide(ours, all, c.peer().groups().get(c.group()));
    }

    private Stream<Precedence.Replica> elsewhere(String group) {
        return peers.stream()
                .filter(Peer::present)
                .flatMap(peer -> Stream.ofNullable(peer.groups().get(group)));
    }

    private GroupIdentity serving(String group) {
        if (own.get(group).own().filter(GroupIdentity::isFinal).isPresent()) {
            return GroupIdentity.NONE;
        }
        return elsewhere(group)
                .filter(replica -> replica.activity() == Activity.SERVING)
                .map(Precedence.Replica::identity)
                .findFirst()
                .orElse(GroupIdentity.NONE);
    }

    /** Whether that node has a replica that is a stranger to one on this node. */
    boolean isStranger(Peer peer) {
        return own.keySet().stream().anyMatch(group -> conflict(group, peer).isPresent());
    }

    private Stream<Conflict> conflicts(String group) {
        return peers.stream().flatMap(peer -> conflict(group, peer).stream());
    }

    private Optional<Conflict> conflict(String group, Peer peer) {
        if (!peer.groups().containsKey(group)) return Optional.empty();
        GroupIdentity theirs = peer.groups().get(group).identity();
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
                            + " %s, %s. If this node is a copy, stop it. Otherwise stop that node."
                            + " If it is to be a member, %s")
                    .formatted(
                            node,
                            c.group(),
                            here,
                            decision(c) == Decision.PROCEED
                                    ? "and is ignored"
                                    : "which waits for it",
                            emptying(c.group(), c.peer().replica()));
        }
        if (c.theirs().supersedes(c.ours())) {
            return ("%s belongs to a later group named %s, %s. If that node is a copy, stop it, and"
                            + " give it seeds of its own")
                    .formatted(
                            node,
                            c.group(),
                            decision(c) == Decision.PROCEED
                                    ? "and is ignored"
                                    : "to which this node gives way");
        }
        return c.ours().supersedes(c.theirs())
                ? "%s belongs to an earlier group named %s, and is ignored. Keep that node stopped"
                        .formatted(node, c.group())
                : ("%s belongs to another group named %s, and is ignored. Stop the nodes of the"
                                + " group that you do not want")
                        .formatted(node, c.group());
    }

    private String whyStopped(Conflict c) {
        return c.theirs().supersedes(c.ours()) ? whyReplaced(c) : whyRefused(c);
    }

    private String whyRefused(Conflict c) {
        return ("%s stops, because another group named %s serves in this cluster, on the node %s."
                        + " If this node is a copy, as for staging, give it seeds of its own, or"
                        + " restore with --trial. To replace that group, first stop all nodes of"
                        + " it, and then start this node again. To make this node a member of that"
                        + " group, %s")
                .formatted(
                        here,
                        c.group(),
                        c.peer().name(),
                        own.get(c.group()).isTable()
                                ? "start it with a new data directory"
                                : emptying(c.group(), here));
    }

    private String whyReplaced(Conflict c) {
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
