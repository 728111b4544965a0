package io.ringfence.protocol.simulation;

import io.ringfence.api.Context;
import io.ringfence.api.Reservation;
import io.ringfence.machines.TimestampCommand;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampOracle;
import io.ringfence.machines.TimestampReply;
import io.ringfence.machines.TimestampReply.Taken;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The timestamps of a simulated world, beside its other requests and without a dice of their own.
 * Every write takes some of the oracle: for its leader to give away, or now and then for its
 * client. Every read takes one of those, which its leader gives by the same rules as a real one.
 */
final class SimTimestamps {
    private static final Take WRITE = new Take(5);
    private static final Take READ = new Take(1);

    /** What a leader has reserved in that epoch. */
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
        Context context = new Context(entry.id(), entry.stampMillis());
        return TimestampOracle.machine().apply(state, context, WRITE).state();
    }

    /** What only lost disks knew may be given again. */
    void onFoundedAnew() {
        given.clear();
        floors.clear();
        greatest = 0;
    }

    void onInvoked(long request) {
        floors.put(request, greatest);
    }

    /** When a client, or the leader that reserved them, has the result of a write. */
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

    /** When a leader's home runs a query, whose client has one if the leader has. */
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
                "request " + request + " got " + taken + " after a greater one was given",
                floors.get(request));
        Map.Entry<Long, Taken> below = given.floorEntry(last);
        Ledger.check(
                below == null || below.getKey() + below.getValue().count() <= taken.first(),
                "timestamps strictly increase",
                "request " + request + " got " + taken + ", which another has",
                below);
        given.put(taken.first(), taken);
        greatest = Math.max(greatest, last);
    }

    /** How many were given out of a leader's memory. */
    long byLeaders() {
        return byLeaders;
    }
}
