package io.ringfence.protocol.internal.simulation;

import static java.util.stream.Collectors.joining;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The operations on a simulated cluster. Each is recorded as a script command. */
abstract class SimOperations {
    private Consumer<String> recorder;

    abstract SimCluster world();

    /** Passes each later operation to {@code commands} as a script command, before it runs. */
    final void record(Consumer<String> commands) {
        recorder = commands;
    }

    final void recorded(Object... words) {
        if (recorder == null) return;
        StringBuilder command = new StringBuilder();
        for (Object word : words) command.append(command.length() == 0 ? "" : " ").append(word);
        recorder.accept(command.toString());
    }

    void start(SimNode n) {
        recorded("recover", n);
        world().lifecycle().start(n);
    }

    void crash(SimNode n) {
        recorded("crash", n);
        world().lifecycle().crash(n);
    }

    final void failJournal(SimNode n) {
        recorded("stumble", n);
        world().lifecycle().failJournal(n);
    }

    final void hang(SimNode n) {
        recorded("hang", n);
        n.host.hangs = true;
    }

    void unhang(SimNode n) {
        recorded("unhang", n);
        n.host.hangs = false;
    }

    final void fill(SimNode n) {
        recorded("fill", n);
        n.host.full = true;
    }

    final void free(SimNode n) {
        recorded("free", n);
        n.host.full = false;
    }

    final void heap(SimNode n, HeapLevel level) {
        recorded("heap", n, level.number());
        n.host.report(level, false);
    }

    final void disk(SimNode n, HeapLevel level) {
        recorded("disk", n, level.number());
        n.host.report(level, true);
    }

    /** From the node's next start or tick. */
    final void limitLog(SimNode n, long bytes) {
        recorded("limit-log", n, bytes);
        n.logLimit = new LogLimit(bytes, false);
    }

    final void hideLogLimit(SimNode n) {
        recorded("hide-log-limit", n);
        n.hidesLogLimit = true;
    }

    final void failSnapshots(SimNode n, boolean fail) {
        recorded(fail ? "break-snapshots" : "mend-snapshots", n);
        n.snapshotsFail = fail;
    }

    final void lead(SimNode n) {
        recorded("lead", n);
        world().leaders().start(n);
    }

    final void stopLeader(SimNode n) {
        recorded("unlead", n);
        world().leaders().stop(n);
    }

    /** Only the node {@code at} learns that {@code n} was removed from the cluster. */
    final void lost(SimNode n, SimNode at) {
        recorded("lost", n, at);
        world().lifecycle().lost(n, at);
    }

    /** Notifies the node's leader of the replicas in the cluster. */
    final void present(SimNode n, Set<ReplicaId> replicas) {
        recorded("present", n, replicas.stream().map(ReplicaId::name).collect(joining(",")));
        world().leaders().tell(n, new MembershipMessage.ReplicasPresent(new TreeSet<>(replicas)));
    }

    /** Notifies the node's leader that {@code by} has stepped down in its favour. */
    final void resign(SimNode n, LeaderId by) {
        recorded("resigned", n, by.replica(), by.name());
        world().leaders().tell(n, new MembershipMessage.LeaderResigned(by));
    }

    final void arm(SimNode n, SimNode.Crash crash) {
        recorded("arm", n, crash.name().toLowerCase(Locale.ROOT));
        n.crash = crash;
    }

    final void deliver(int position) {
        if (recorder != null) recorded("deliver #" + position);
        world().deliver(world().links().take(position));
    }

    /** Delivers a message, which stays in flight and so arrives again. */
    final void deliverAndKeep(int position) {
        recorded("again #" + position);
        world().deliver(world().links().inFlight().get(position));
    }

    /** Drops a late copy. */
    final void forget(int position) {
        recorded("forget #" + position);
        world().links().kept().remove(position);
    }

    final void work(SimNode n) {
        recorded("work", n, 1);
        world().snapshots().work(n);
    }

    /** Real time passes, while no scheduled event runs. To run them, use {@link SimTime#pass}. */
    final void elapse(long millis) {
        if (recorder != null) recorded("elapse", millis);
        world().hosts().elapse(millis);
    }

    final void tickNow(SimNode n, long chance) {
        if (recorder != null) recorded("tick", n, 0, 0, chance);
        world().tick(n, 0, 0, chance);
    }

    final void drift(SimNode n, int perMille) {
        recorded("drift", n, perMille);
        n.host.driftPerMille = perMille;
    }

    final void stepWallClock(SimNode n, long millis) {
        recorded("step-clock", n, millis);
        n.host.stepWallClock(millis);
    }

    /** The monotonic clock misses the next milliseconds. Pause the process for as long. */
    final void stopMonotonicClock(SimNode n, long millis) {
        recorded("suspend", n, millis);
        n.host.suspendedUntilMillis = world().hosts().realMillis() + millis;
    }

    final void cut(SimNode from, SimNode to) {
        recorded("cut", from + ">" + to);
        world().links().cut(from.id, to.id);
    }

    final void uncut(SimNode from, SimNode to) {
        recorded("heal", from + ">" + to);
        world().links().uncut(from.id, to.id);
    }

    final void healNetwork() {
        recorded("heal");
        world().links().heal();
    }

    final void propose(SimNode n) {
        recorded("propose", n);
        world().calls().propose(n);
    }

    final void proposeInSession(SimNode n) {
        recorded("propose-in-session", n);
        world().calls().proposeInSession(n);
    }

    final void write(SimNode n, boolean inSession) {
        if (inSession) proposeInSession(n);
        else propose(n);
    }

    final void mark(SimNode n) {
        recorded("mark", n);
        world().calls().mark(n, Index.ZERO);
    }

    final void activate(SimNode n) {
        recorded("activate", n);
        world().calls().activate(n);
    }

    final void closeKind(SimNode n, boolean closes) {
        recorded("close-kind", n, closes);
        world().calls().closeKind(n, closes);
    }

    final void read(SimNode n) {
        recorded("read", n);
        world().calls().read(n);
    }

    final void promote(SimNode n) {
        recorded("promote", n);
        world().calls().promote(n);
    }

    final void change(SimNode n, MemberChange change) {
        recorded("change", n, Describe.change(change).replace(",", " "));
        world().calls().change(n, change);
    }

    final void readByLease(SimNode n) {
        recorded("read-by-lease", n);
        readByLease(world(), n, 0, 0);
    }

    /** A lease read that arrives {@code sinceMillis} after the node's last tick. */
    static void readByLease(SimCluster world, SimNode n, long sinceMillis, long wallJumpMillis) {
        long now = n.host.nowMillis + sinceMillis;
        long wall = n.host.wallMillis + sinceMillis + wallJumpMillis;
        world.leaders().tell(n, new Local.LeaseRead(world.ledger().onInvoked(), now, wall));
    }

    /** Makes the leader hold its requests, or release them. */
    final void hold(SimNode n, boolean holds) {
        recorded(holds ? "hold-requests" : "release-requests", n);
        world().leaders().tell(n, holds ? new Local.Hold() : new Local.Release());
    }

    final void endLease(SimNode n) {
        recorded("end-lease", n);
        world().leaders().tell(n, new Local.EndLease());
    }

    /** From its next start, the node is one of the initial voters. */
    final void found(SimNode n) {
        recorded("founds", n);
        n.joins = false;
    }

    /** From its next start, the node joins an existing group. */
    final void join(SimNode n) {
        recorded("joins", n);
        n.joins = true;
    }

    final void object(SimNode n) {
        recorded("object", n);
        world().ledger().consents().object(n.id);
    }

    final void init(SimNode n) {
        recorded("init", n);
        world().ledger().consents().init(n.id);
    }

    void erase(SimNode n) {
        recorded("wipe", n);
        world().lifecycle().wipe(n);
    }

    final void restoreOldDisk(SimNode n) {
        recorded("give-back", n);
        world().faults().restoreOldDisk(n);
    }

    final void fail(SimNode n) {
        recorded("fail", n);
        world().faults().fail(n);
    }

    final void garble(int position) {
        recorded("garble #" + position);
        world().faults().garble(world().links().inFlight(), position);
    }

    final void lose(int position) {
        recorded("lose #" + position);
        world().links().take(position);
    }

    final void flip(SimNode n, int chunk, String which) {
        recorded("flip", n, chunk, which);
        world().faults().flip(n, chunk, which);
    }
}
