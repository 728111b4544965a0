package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.types.KindMarks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks what replicas have to read, and when a leader makes a rollback impossible. */
final class ReleaseLedger {
    private static final String LATER = "a rollback keeps the later shape active";
    private static final String READS = "no replica halts on a release's types";
    private static final String ROLLBACK = "a rollback works until the release may be activated";

    private static final String CLOSED = "no entry after a mark stores a closed kind";

    private final SimDecisions decisions;

    /** The latest release that each node has ever run. */
    private final Map<ReplicaId, Integer> latest = new HashMap<>();

    ReleaseLedger(SimDecisions decisions) {
        this.decisions = decisions;
    }

    void onStarted(SimNode n) {
        latest.merge(n.id, n.release.number(), Math::max);
    }

    /** Called when the state machine has applied an entry, or was restored from a snapshot. */
    void onRead(SimNode n) {
        if (n.release.entities()) return;
        int kind = decisions.newestKind(n.applied);
        Ledger.check(kind <= n.release.number(), READS, "kind, node, entry:", kind, n, n.applied);
    }

    private static void checkClosed(Log before, Replication r) {
        Log log = r.log();
        Index from = before.lastId().index().max(r.fence()).max(log.base().index()).next();
        if (from.isAfter(log.lastId().index())) return;
        for (Entry entry : log.range(from, log.lastId().index())) {
            boolean stores =
                    entry.content() instanceof Content.Decided c
                            && SimRelease.kindOf(c.events()) > 0;
            boolean closed = KindMarks.of(log.shape(entry.index())).isClosed(SimRelease.KIND);
            Ledger.check(!(stores && closed), CLOSED, "entry:", entry.id());
        }
    }

    /** Only an activation in its log refuses a release, so each activation is checked. */
    void onLeader(SimNode n, LeaderState before, List<Message> input) {
        Replication r = n.leader.replication().orElse(null);
        if (r == null || n.release.equals(SimRelease.NONE)) return;
        TypeShape was =
                before.replication()
                        .map(old -> old.log().shape())
                        .orElseGet(() -> r.log().shape(r.fence()));
        if (n.release.marked()) before.replication().ifPresent(old -> checkClosed(old.log(), r));
        if (was.hasTypesOf(r.log().shape())) return;
        int active = SimRelease.numberOf(r.log().shape());
        Ledger.check(active >= SimRelease.numberOf(was), LATER, "it has activated", active, n);
        Replication members = before.replication().orElse(r);
        for (ReplicaId member : members.membership().members().all()) {
            boolean upgraded = latest.getOrDefault(member, 0) >= active;
            boolean removed = !r.membership().members().all().contains(member);
            Ledger.check(upgraded || removed, ROLLBACK, member + " never ran release " + active);
        }
        boolean requested = input.stream().anyMatch(Local.Activate.class::isInstance);
        Ledger.check(
                requested || was.isEmpty() || !n.release.manual(),
                ROLLBACK,
                "no operator has activated release " + active);
    }
}
