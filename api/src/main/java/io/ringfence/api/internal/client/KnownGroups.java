package io.ringfence.api.internal.client;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Which group each name means to the clients of one actor system. They move on to a group that was
 * restored or recovered later, and to no other (ADR 0077). On a node with a placement table they
 * stay with that table, because they also carry the messages of its partitions. Thread-safe.
 */
public final class KnownGroups implements Extension {
    /** Follows the name of a node whose build this one cannot work with. */
    public static final String OUTDATED =
            " runs a build of Ringfence before abdd78a3, from which there is no rolling upgrade."
                    + " Stop all nodes and services, and then start them all with this build: see"
                    + " UPGRADING.md";

    private static final FactoryId<KnownGroups> ID = new FactoryId<>(system -> new KnownGroups());

    private final Map<String, GroupIdentity> known = new ConcurrentHashMap<>();
    private final Map<String, GroupIdentity> ownTables = new HashMap<>();
    private final Set<String> awaited = new HashSet<>();
    private final AtomicLong revision = new AtomicLong();

    public static KnownGroups of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    GroupIdentity of(String group) {
        return known.getOrDefault(group, GroupIdentity.NONE);
    }

    /** Changes whenever {@link #refusal} may refuse a node that it has accepted. */
    long revision() {
        return revision.get();
    }

    /** The clients use no node of that group until this node has read its own replica. */
    public synchronized void awaitOwn(String group) {
        awaited.add(group);
    }

    /** Records the identity of the replica on this node. */
    public synchronized void own(String group, GroupIdentity identity) {
        awaited.remove(group);
        GroupIdentity before = of(group);
        boolean news =
                identity.isFinal()
                        ? !before.supersedes(identity)
                        : before.generation() < identity.generation();
        if (news) put(group, identity);
    }

    /** Like {@link #own}, for a placement table. */
    public synchronized void ownTable(String group, GroupIdentity identity) {
        own(group, identity);
        if (!identity.isFinal()) return;
        ownTables.put(group, identity);
        revision.incrementAndGet();
    }

    /** Learns from what a node says of itself, and returns why the clients must not use it. */
    synchronized Optional<String> refusal(List<ClientWire.Claim> claims) {
        if (claims.isEmpty()) return Optional.of("a node" + OUTDATED);
        for (int i = 0; i < claims.size(); i++) {
            ClientWire.Claim claim = claims.get(i);
            GroupIdentity table = ownTables.getOrDefault(claim.group(), GroupIdentity.NONE);
            if (claim.identity().isStrangerTo(table)) {
                return Optional.of(
                        "a node belongs to another group named %s (%s) than this node (%s)"
                                .formatted(claim.group(), claim.identity(), table));
            }
            // A partition serves also while its placement table is being recovered.
            if (i < claims.size() - 1 && !claim.identity().isFinal()) continue;
            Optional<String> refusal = refusal(claim.group(), claim.identity());
            if (refusal.isPresent()) return refusal;
        }
        return Optional.empty();
    }

    private Optional<String> refusal(String group, GroupIdentity claimed) {
        if (awaited.contains(group)) {
            return Optional.of("this node has not read its replica of " + group + " yet");
        }
        GroupIdentity before = of(group);
        // An empty replica forwards requests to the leader of any group.
        if (claimed.equals(GroupIdentity.NONE) && !before.equals(claimed)) {
            return Optional.of("a node that responds has no data of the group " + group);
        }
        if (claimed.isStrangerTo(before) && !claimed.supersedes(before)) {
            return Optional.of(stranger(group, claimed, before));
        }
        if (claimed.isFinal()) put(group, claimed);
        return Optional.empty();
    }

    /** Why a client of the group {@code known} is not served by a node that has {@code other}. */
    public static String stranger(String group, GroupIdentity other, GroupIdentity known) {
        if (!other.isFinal() || !known.isFinal()) {
            return "a restore or a recovery of the group " + group + " has not finished";
        }
        return ("a node belongs to %s group named %s (%s) than this client (%s). Only if that group"
                        + " is the one to use, restart the client's application")
                .formatted(known.supersedes(other) ? "an earlier" : "another", group, other, known);
    }

    private void put(String group, GroupIdentity identity) {
        if (!identity.equals(known.put(group, identity))) revision.incrementAndGet();
    }
}
