package io.ringfence.internal.node.membership;

import akka.actor.Address;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.util.Version;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.protocol.ReplicaId;
import java.util.List;
import java.util.Set;
import scala.Option;
import scala.collection.immutable.Map$;
import scala.collection.immutable.Set$;
import scala.collection.immutable.SortedSet;
import scala.collection.immutable.SortedSet$;
import scala.jdk.javaapi.CollectionConverters;

/** Builds fake cluster members and states. */
public final class ClusterStates {
    private ClusterStates() {}

    /** A node with that replica; the later a node joined, the higher its number. */
    public static Member hosting(String replica, int port, int number) {
        return member(port, number, MemberStatus.up(), replica);
    }

    public static Member member(int port, int number, MemberStatus status, String replica) {
        Address address = new Address("akka", "test", "127.0.0.1", port);
        Set<String> all = new java.util.TreeSet<>();
        all.add(Roles.ROLE);
        all.add(Roles.roleOf(ReplicaId.of(replica)));
        // Akka requires every member to belong to a data centre.
        all.add("dc-default");
        return new Member(
                UniqueAddress.apply(address, (long) number),
                number,
                status,
                toScala(all),
                Version.Zero());
    }

    /** {@code unreachable} is a subset of the members. */
    public static CurrentClusterState of(List<Member> members, List<Member> unreachable) {
        SortedSet<Member> sorted =
                SortedSet$.MODULE$.from(CollectionConverters.asScala(members), Member.ordering());
        return new CurrentClusterState(
                sorted,
                toScala(Set.copyOf(unreachable)),
                Set$.MODULE$.empty(),
                Option.empty(),
                Map$.MODULE$.empty(),
                Set$.MODULE$.empty(),
                Set$.MODULE$.empty());
    }

    private static <T> scala.collection.immutable.Set<T> toScala(Set<T> all) {
        return CollectionConverters.asScala(all).toSet();
    }
}
