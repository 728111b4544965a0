package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.leader.DeferredRequests;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.HashMap;
import java.util.Map;

/**
 * Divides the commands and the timers of a run between two entities, whose timers keep their order
 * only among themselves. Otherwise all belong to one.
 */
final class SimTimerOwners {
    static final String FEATURE = "timers by key";

    private static final String WAITS = "a command waits only for the timers of its own entity";
    private static final int OWNERS = 2;

    private final Map<EntryId, Integer> commands = new HashMap<>();
    private boolean active;

    void activate() {
        active = true;
    }

    boolean isActive() {
        return active;
    }

    int ofTimer(String key) {
        return active ? Math.floorMod(key.hashCode(), OWNERS) : 0;
    }

    int ofCommand(Payload command) {
        return active ? Math.floorMod(command.hashCode() >> 2, OWNERS) : 0;
    }

    /** An entry does not contain its command. The last decision for an id is the appended one. */
    void onDecided(Entry command) {
        Payload payload = ((Content.Command) command.content()).payload();
        if (active) commands.put(command.id(), ofCommand(payload));
    }

    int ofDecision(EntryId id) {
        return commands.getOrDefault(id, 0);
    }

    /** A step that leaves the first request waiting does not start with another entity's timer. */
    void onLeader(SimNode n, LeaderState before) {
        Replication was = before.replication().orElse(null);
        Replication is = n.leader.replication().orElse(null);
        if (!active || was == null || is == null || LeaderRules.holdsRequests(n.leader)) return;
        if (is.deferred().all().isEmpty() || was.log().lastId().equals(is.log().lastId())) return;
        DeferredRequests.Request first = is.deferred().all().firstEntry().getValue();
        if (was.deferred().numbers().indexOf(first.number()) != 0) return;
        Entry next = is.log().entry(was.log().lastId().index().next());
        if (next.content() instanceof Content.Decided c && c.effects().fired().isPresent()) {
            boolean own = ofTimer(c.effects().fired().get()) == ofCommand(first.command());
            Ledger.check(own, WAITS, "entry and request:", next, first);
        }
    }
}
