package io.ringfence.protocol.internal.simulation;

import io.ringfence.api.Context;
import io.ringfence.api.Reservation;
import io.ringfence.machines.TimestampCommand;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampOracle;
import io.ringfence.machines.TimestampReply;
import io.ringfence.machines.TimestampReply.Taken;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the timestamp oracle, piggybacked on the other requests and without random numbers of its
 * own. Every write takes a range of timestamps, which its leader reserves, or which occasionally
 * goes to its client. Every read takes one reserved timestamp, by the same rules as on a real
 * leader.
 */
final class SimTimestamps {
    private static final Take WRITE = new Take(5);
    private static final Take READ = new Take(1);

    /** The timestamps that a leader has reserved in that epoch. */
    private record Held(
            Term epoch, Reservation<Long, TimestampCommand, TimestampReply> reservation) {
        static Held none(Term epoch) {
            return new Held(
                    epoch, TimestampOracle.machine().reservation(Duration.ZERO).orElseThrow());
        }
    }

    private final HistoryModel model;
    private final Map<SimNode, Held> held = new HashMap<>();
    private final Map<Long, Long> floors = new HashMap<>();
    private final TreeMap<Long, Taken> given = new TreeMap<>();
    private long greatest;
    private long byLeaders;

    SimTimestamps(HistoryModel model) {
        this.model = model;
    }

    /** The oracle's state after that entry. */
    static long after(long state, Entry entry) {
        if (!(entry.content() instanceof Content.Command)) return state;
        Context context =
                new Context(entry.id(), entry.stampMillis(), 1, entry.stampMillis(), Map.of());
        return TimestampOracle.machine().apply(state, context, WRITE).state();
    }

    /** After a disaster recovery, timestamps known only to the lost disks may be issued again. */
    void onDisasterRecovery() {
        given.clear();
        floors.clear();
        greatest = 0;
    }

    void onInvoked(long request) {
        floors.put(request, greatest);
    }

    /** Called when a write has completed. */
    void onWritten(SimNode n, long request, Entry entry) {
        if (!(entry.content() instanceof Content.Command)) return;
        long first = model.nextTimestamp(entry.index().value()) - WRITE.count();
        Taken taken = new Taken(first, WRITE.count());
        if (entry.index().value() % 4 == 0) onGiven(request, taken);
        else held.put(n, new Held(entry.epoch(), held(n, entry.epoch()).plus(taken)));
    }

    private Reservation<Long, TimestampCommand, TimestampReply> held(SimNode n, Term epoch) {
        Held last = held.getOrDefault(n, Held.none(epoch));
        return (last.epoch().equals(epoch) ? last : Held.none(epoch)).reservation();
    }

    /** Called when a leader's node runs a query, which gets a timestamp if one is reserved. */
    void onRead(SimNode n, long request) {
        Term epoch = n.leader.term();
        var use = held(n, epoch).use(model.nextTimestamp(n.applied), 0, READ).orElseThrow();
        held.put(n, new Held(epoch, use.left()));
        use.reply().ifPresent(reply -> onGiven(request, (Taken) reply));
        byLeaders += use.reply().isPresent() ? 1 : 0;
    }

    private void onGiven(long request, Taken taken) {
        long last = taken.first() + taken.count() - 1;
        Ledger.check(
                taken.first() > floors.getOrDefault(request, 0L),
                "timestamps strictly increase",
                "request, its timestamps and a greater one that was given before:",
                request,
                taken,
                floors.get(request));
        Map.Entry<Long, Taken> below = given.floorEntry(last);
        Ledger.check(
                below == null || below.getKey() + below.getValue().count() <= taken.first(),
                "timestamps strictly increase",
                "request, its timestamps and those of another:",
                request,
                taken,
                below);
        given.put(taken.first(), taken);
        greatest = Math.max(greatest, last);
    }

    /** The number of timestamps issued from a leader's reservation. */
    long byLeaders() {
        return byLeaders;
    }
}
