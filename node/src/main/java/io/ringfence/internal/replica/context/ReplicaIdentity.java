package io.ringfence.internal.replica.context;

import akka.actor.Address;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import io.ringfence.api.GroupClient;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import io.ringfence.protocol.internal.replica.ReplicaIdentities;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Which of the groups of its name the replica on this node belongs to, and which nodes belong to
 * others (ADR 0077). Thread-safe.
 */
public final class ReplicaIdentity {
    /** Implemented by the handles of groups. */
    public interface Holder {
        ReplicaIdentity identity();
    }

    /**
     * What the comparison with the other nodes has shown.
     *
     * @param compared whether each node has responded since the replica was read, or is unreachable
     * @param strangers the members that belong to another group, also after they have left
     * @param present the strangers that have not left
     * @param starting the members that have the replica id of another member, and cannot act yet
     * @param waits whether the replica must not act until it is clear which group stays
     * @param whyStopped why the replica must stop, if another group stays
     * @param serving the group that serves on other nodes, while the replica here has no final
     *     identity
     * @param named the strangers, for the status
     */
    public record Verdict(
            boolean compared,
            Set<UniqueAddress> strangers,
            Set<UniqueAddress> present,
            Set<UniqueAddress> starting,
            boolean waits,
            Optional<String> whyStopped,
            GroupIdentity serving,
            List<Stranger> named) {
        static final Verdict ALONE = withoutPeers(true);
        static final Verdict OPEN = withoutPeers(false);

        private static Verdict withoutPeers(boolean compared) {
            return new Verdict(
                    compared,
                    Set.of(),
                    Set.of(),
                    Set.of(),
                    false,
                    Optional.empty(),
                    GroupIdentity.NONE,
                    List.of());
        }

        private Verdict waiting() {
            return new Verdict(
                    compared, strangers, present, starting, true, whyStopped, serving, named);
        }

        /** Whether this node may take part in its group, and serve clients. */
        public boolean permits() {
            return compared && !waits && whyStopped.isEmpty();
        }

        public boolean isStranger(Member member) {
            return strangers.contains(member.uniqueAddress());
        }

        private boolean hasStrangerAt(Address address) {
            for (UniqueAddress stranger : present) {
                if (stranger.address().equals(address)) return true;
            }
            return false;
        }

        public boolean isStarting(Member member) {
            return starting.contains(member.uniqueAddress());
        }
    }

    /**
     * A node of another group, for the status.
     *
     * @param present false if the node has left the cluster
     */
    public record Stranger(String sentence, boolean present) {}

    /** The placement table of a partition. */
    public record Table(String group, ReplicaIdentity identity) {}

    /**
     * The kind of the replica's group.
     *
     * @param table present for a partition
     */
    public record Role(boolean isTable, Optional<Table> table) {
        public static final Role PLAIN = new Role(false, Optional.empty());
        public static final Role TABLE = new Role(true, Optional.empty());

        public static Role partitionOf(GroupContext table) {
            return new Role(false, Optional.of(new Table(table.group(), table.identity())));
        }
    }

    private volatile Optional<GroupIdentity> own = Optional.of(GroupIdentity.NONE);
    private volatile Verdict verdict = Verdict.ALONE;
    private volatile Role role = Role.PLAIN;
    private volatile Consumer<GroupIdentity> onChange = any -> {};
    private volatile Runnable onVerdict = () -> {};
    private volatile boolean read;
    private volatile boolean served;
    private volatile boolean stopped;

    /** A handle that the application has wrapped has no identity. */
    public static ReplicaIdentity of(GroupClient<?, ?> handle) {
        return handle instanceof Holder own ? own.identity() : new ReplicaIdentity();
    }

    /** Holds the replica back until it has been read and compared. Call it before its start. */
    public void await(Role as, Consumer<GroupIdentity> listener) {
        own = Optional.empty();
        verdict = Verdict.OPEN;
        role = as;
        onChange = listener;
    }

    /** Empty until the replica has read its journal. */
    public Optional<GroupIdentity> own() {
        return own;
    }

    public Optional<Table> table() {
        return role.table();
    }

    public boolean isTable() {
        return role.isTable();
    }

    /**
     * Called after each step of the replica. A replica keeps what it knew of its group while it is
     * rebuilt, and when it votes for the bootstrap.
     */
    void read(ReplicaState state) {
        if (read && state.founding().isEmpty()) return;
        GroupIdentity now = ReplicaIdentities.ALL.of(state);
        if (read && !isNews(own.orElseThrow(), now)) return;
        synchronized (this) {
            set(now);
            read = true;
        }
    }

    private static boolean isNews(GroupIdentity before, GroupIdentity now) {
        if (now.isFinal()) return !now.equals(before);
        return !before.isFinal() && now.generation() > before.generation();
    }

    /** A replica that cannot read its journal belongs to no group, until it can. */
    public synchronized void unreadable() {
        if (own.isEmpty()) set(GroupIdentity.NONE);
    }

    /** The replica has stopped permanently. */
    public void stop() {
        stopped = true;
        unreadable();
    }

    public boolean isStopped() {
        return stopped;
    }

    /** Whether the replica has caught up with a serving leader since this node joined. */
    public boolean hasServed() {
        return served;
    }

    /** Synchronized with the verdict, so that a replica that says that it waits has not served. */
    synchronized void served() {
        if (verdict.permits()) served = true;
    }

    /**
     * Whether clients may learn this replica's state and identity. A restored replica may be a
     * copy, so it has to meet the other nodes first.
     */
    public boolean isVisible() {
        Verdict now = verdict;
        if (now.compared()) return now.permits();
        return own.orElse(GroupIdentity.NONE).generation() == 0 && now.whyStopped().isEmpty();
    }

    private void set(GroupIdentity now) {
        // An empty replica has bootstrapped a second group, which must not serve even briefly.
        if (now.isStrangerTo(verdict.serving())) verdict = verdict.waiting();
        own = Optional.of(now);
        onChange.accept(now);
    }

    /** Whether the leader at that address, which serves in that epoch, is of another group. */
    public boolean isForeign(Address leader, Term epoch) {
        return !own.orElse(GroupIdentity.NONE).mayBeLedIn(epoch) || verdict.hasStrangerAt(leader);
    }

    /**
     * Whether the leader and the replica here may exchange messages with that address. Any message
     * would pass on its term, by which clients tell the groups apart.
     */
    public boolean mayTalkTo(Address other) {
        Verdict now = verdict;
        return !other.hasGlobalScope() || (now.permits() && !now.hasStrangerAt(other));
    }

    /**
     * What this node says of itself to services; empty while it must not serve them. A replica that
     * has not joined the group that serves leaves the services to that group's nodes.
     */
    public synchronized Optional<List<ClientWire.Claim>> claims(String group) {
        if (!verdict.permits()) return Optional.empty();
        if (!own.orElseThrow().isFinal() && verdict.serving().isFinal()) return Optional.empty();
        ClientWire.Claim claim = new ClientWire.Claim(group, own.orElseThrow());
        Optional<ClientWire.Claim> ofTable =
                table().map(t -> new ClientWire.Claim(t.group(), t.identity().own().orElseThrow()));
        return Optional.of(ofTable.map(first -> List.of(first, claim)).orElse(List.of(claim)));
    }

    public Verdict verdict() {
        return verdict;
    }

    public void verdict(Verdict now) {
        synchronized (this) {
            // The replica may have bootstrapped a second group since the comparison began.
            boolean outdated =
                    own.filter(ours -> ours.isFinal() && ours.isStrangerTo(now.serving()))
                            .isPresent();
            Verdict next = outdated ? now.waiting() : now;
            if (next.equals(verdict)) return;
            verdict = next;
        }
        onVerdict.run();
    }

    /** Replaces the listener, and calls it at once. It must not block. */
    public void onVerdict(Runnable listener) {
        onVerdict = listener;
        listener.run();
    }
}
