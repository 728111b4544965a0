package io.ringfence.protocol.simulation;

import static java.util.stream.Collectors.joining;

import io.ringfence.protocol.Describe;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.MembershipMessage;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The operations on a simulated cluster. Each is recorded as a script command. */
abstract class SimOperations {
    private Consumer<String> recorder;

    abstract SimCluster world();

    /** The script arguments that create this cluster. */
    abstract String setting();

    /** The number of steps so far. */
    abstract int step();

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

    final void start(SimNode n) {
        recorded("recover", n);
        world().start(n);
    }

    final void crash(SimNode n) {
        recorded("crash", n);
        world().crash(n);
    }

    final void failJournal(SimNode n) {
        recorded("stumble", n);
        world().failJournal(n);
    }

    final void hang(SimNode n) {
        recorded("hang", n);
        n.hangs = true;
    }

    final void unhang(SimNode n) {
        recorded("unhang", n);
        n.hangs = false;
    }

    final void fill(SimNode n) {
        recorded("fill", n);
        n.full = true;
    }

    final void free(SimNode n) {
        recorded("free", n);
        n.full = false;
    }

    final void lead(SimNode n) {
        recorded("lead", n);
        world().lead(n);
    }

    final void stopLeader(SimNode n) {
        recorded("unlead", n);
        world().stopLeader(n);
    }

    final void lost(SimNode n) {
        recorded("lost", n);
        world().lost(n);
    }

    /** Only the node {@code at} learns that {@code n} was removed from the cluster. */
    final void lost(SimNode n, SimNode at) {
        recorded("lost", n, at);
        world().lost(n, at);
    }

    /** Notifies the node's leader of the replicas in the cluster. */
    final void present(SimNode n, Set<ReplicaId> replicas) {
        recorded("present", n, replicas.stream().map(ReplicaId::name).collect(joining(",")));
        world().atLeader(n, new MembershipMessage.ReplicasPresent(new TreeSet<>(replicas)));
    }

    /** Notifies the node's leader that {@code by} has stepped down in its favour. */
    final void resign(SimNode n, LeaderId by) {
        recorded("resigned", n, by.replica(), by.name());
        world().atLeader(n, new MembershipMessage.LeaderResigned(by));
    }

    final void arm(SimNode n, SimNode.Crash crash) {
        recorded("arm", n, crash.name().toLowerCase(Locale.ROOT));
        n.crash = crash;
    }

    final void deliver(int position) {
        recorded("deliver #" + position);
        world().deliver(world().take(position));
    }

    final void cut(SimNode from, SimNode to) {
        recorded("cut", from + ">" + to);
        world().cut(from.id, to.id);
    }

    /** Isolates {@code n}, reports it as lost to the others, and starts a rival leader. */
    final void usurp(SimNode n, SimNode next) {
        for (SimNode other : world().nodes().values()) {
            if (other == n) continue;
            cut(n, other);
            cut(other, n);
        }
        lost(n);
        if (next.up && !next.leading) lead(next);
    }

    final void healNetwork() {
        recorded("heal");
        world().healNetwork();
    }

    final void propose(SimNode n) {
        recorded("propose", n);
        world().propose(n);
    }

    final void proposeInSession(SimNode n) {
        recorded("propose-in-session", n);
        world().proposeInSession(n);
    }

    /** Every second write uses the session. */
    final void write(SimNode n, int step) {
        if (step % 2 == 0) proposeInSession(n);
        else propose(n);
    }

    final void mark(SimNode n) {
        recorded("mark", n);
        world().mark(n);
    }

    final void read(SimNode n) {
        recorded("read", n);
        world().read(n);
    }

    final void promote(SimNode n) {
        recorded("promote", n);
        world().promote(n);
    }

    final void change(SimNode n, MemberChange change) {
        recorded("change", n, Describe.change(change).replace(",", " "));
        world().change(n, change);
    }

    final void readByLease(SimNode n, long sinceMillis, long wallJumpMillis) {
        recorded("read-by-lease", n, sinceMillis, wallJumpMillis);
        readByLease(world(), n, sinceMillis, wallJumpMillis);
    }

    /** A lease read that arrives {@code sinceMillis} after the node's last tick. */
    static void readByLease(SimCluster world, SimNode n, long sinceMillis, long wallJumpMillis) {
        long now = n.nowMillis + sinceMillis;
        long wall = n.wallMillis + sinceMillis + wallJumpMillis;
        world.atLeader(n, new Local.LeaseRead(world.ledger().onInvoked(), now, wall));
    }

    final void endLease(SimNode n) {
        recorded("end-lease", n);
        world().atLeader(n, new Local.EndLease());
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

    final void erase(SimNode n) {
        recorded("wipe", n);
        world().faults().wipe(n);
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
        world().faults().garble(world().network(), position);
    }

    final void lose(int position) {
        recorded("lose #" + position);
        world().take(position);
    }

    final void flip(SimNode n, int chunk, String which) {
        recorded("flip", n, chunk, which);
        world().faults().flip(n, chunk, which);
    }
}
