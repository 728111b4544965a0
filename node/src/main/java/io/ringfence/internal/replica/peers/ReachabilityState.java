package io.ringfence.internal.replica.peers;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.event.EventStream;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.protocol.ReplicaId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * State that the parts of failure detection share within one actor system: the voters, the
 * processes that have exited, the nodes that only this node cannot reach, and whether a group may
 * be bootstrapped. Thread-safe.
 */
public final class ReachabilityState {
    /** Keyed by event stream, the only part of its actor system that a failure detector gets. */
    private static final Map<EventStream, ReachabilityState> ALL = new WeakHashMap<>();

    private final GroupClock clock = GroupClock.system();
    private final List<Supplier<SortedSet<ReplicaId>>> groups = new CopyOnWriteArrayList<>();
    private final Map<String, BooleanSupplier> foundings = new ConcurrentHashMap<>();
    private final List<BooleanSupplier> servings = new CopyOnWriteArrayList<>();
    private final Map<String, Long> goneAtMillis = new ConcurrentHashMap<>();
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final Set<String> suspected = ConcurrentHashMap.newKeySet();
    private final Set<String> heard = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean probes = new AtomicBoolean();

    private volatile Set<String> vouchedFor = Set.of();
    private volatile boolean foundingHeld;
    private volatile long exitDelayMillis;

    private ReachabilityState() {}

    public static ReachabilityState of(ActorSystem<?> system) {
        return of(Adapter.toClassic(system).eventStream());
    }

    public static ReachabilityState of(EventStream ofSystem) {
        synchronized (ALL) {
            return ALL.computeIfAbsent(ofSystem, stream -> new ReachabilityState());
        }
    }

    public GroupClock clock() {
        return clock;
    }

    /** True for the first call only, whose caller starts {@link ProcessProbes}. */
    boolean claimProbing() {
        return !probes.getAndSet(true);
    }

    /** The voters of all groups that were started on this node, as far as it knows them. */
    public Set<ReplicaId> voters() {
        Set<ReplicaId> voters = new TreeSet<>();
        for (Supplier<SortedSet<ReplicaId>> group : groups) voters.addAll(group.get());
        return voters;
    }

    /**
     * @param voters supplies the current voters
     * @param founding whether the group still needs a bootstrap, as far as this node knows
     * @param served whether this node knows of a serving leader
     */
    public void addGroup(
            String name,
            Supplier<SortedSet<ReplicaId>> voters,
            BooleanSupplier founding,
            BooleanSupplier served) {
        groups.add(voters);
        foundings.put(name, founding);
        servings.add(served);
    }

    /** Whether a leader serves any group that was started on this node. */
    public boolean isServed() {
        return servings.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    /** The names of the groups on this node that still need a bootstrap. */
    public List<String> foundingGroups() {
        return foundings.keySet().stream()
                .filter(name -> foundings.get(name).getAsBoolean())
                .toList();
    }

    /** Whether bootstrapping is suspended, because a group may exist in another cluster. */
    public boolean isFoundingHeld() {
        return foundingHeld;
    }

    public void holdFounding(boolean held) {
        foundingHeld = held;
    }

    /** Whether the process at that address is known to have exited. */
    public boolean isGone(String address) {
        return goneAtMillis.containsKey(address);
    }

    /** Like {@link #isGone}, but only after the delay of {@link #delayDowning}. */
    public boolean isGoneForDowning(String address) {
        Long atMillis = goneAtMillis.get(address);
        return atMillis != null && clock.nowMillis() - atMillis >= exitDelayMillis;
    }

    /** Akka's membership learns of each exit that much later than the groups do (ADR 0070). */
    public void delayDowning(Duration delay) {
        exitDelayMillis = delay.toMillis();
    }

    void gone(String address) {
        goneAtMillis.putIfAbsent(address, clock.nowMillis());
    }

    /** Whether heartbeats from that address are overdue, regardless of other nodes' reports. */
    public boolean isSilent(String address) {
        return silent.contains(address);
    }

    public void silent(String address, boolean overdue) {
        if (overdue) silent.add(address);
        else silent.remove(address);
    }

    public void heard(String address) {
        heard.add(address);
    }

    /** The addresses whose heartbeats were in time at any moment since the previous call. */
    public Set<String> takeHeard() {
        Set<String> taken = Set.copyOf(heard);
        heard.removeAll(taken);
        return taken;
    }

    /** Whether heartbeats from that address are late, and may soon be overdue. */
    public boolean isSuspected(String address) {
        return suspected.contains(address);
    }

    public void suspected(String address, boolean late) {
        if (late) suspected.add(address);
        else suspected.remove(address);
    }

    /** Whether another voter reaches that address, although this node may not. */
    public boolean isVouchedFor(String address) {
        return vouchedFor.contains(address);
    }

    /** Replaces the set of addresses that others vouch for. */
    public void vouchFor(Set<String> addresses) {
        vouchedFor = Set.copyOf(addresses);
    }

    /** Forgets a member that was removed. */
    public void forget(String address) {
        silent.remove(address);
        suspected.remove(address);
        heard.remove(address);
    }

    /** Clears the observations when the downing actor starts. */
    public void clearObservations() {
        silent.clear();
        suspected.clear();
        vouchedFor = Set.of();
    }

    void clearGone(String address) {
        goneAtMillis.remove(address);
    }
}
