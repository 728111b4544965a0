package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** State machines whose JSON depends on the data format: a double, an ordered map and a set. */
final class Seating {
    private static final List<String> GUESTS = List.of("zoe", "al", "kim");

    private Seating() {}

    record Seat(String guest, double bill) {}

    record Hall(Map<String, Double> bills, Set<String> guests) {
        static final Hall EMPTY = new Hall(Map.of(), Set.of());

        Hall with(Seat seat) {
            Map<String, Double> nextBills = new LinkedHashMap<>(bills);
            nextBills.remove(seat.guest);
            nextBills.put(seat.guest, seat.bill);
            return new Hall(nextBills, new TreeSet<>(nextBills.keySet()));
        }
    }

    static Seat any(RandomGenerator random) {
        String guest = GUESTS.get(random.nextInt(GUESTS.size()));
        return new Seat(guest, Double.parseDouble(random.nextInt(1, 3) + "e23"));
    }

    record ByEvents() implements EventSourced<Hall, Seat, Seat, Double> {
        @Override
        public Hall empty() {
            return Hall.EMPTY;
        }

        @Override
        public Decision<Seat, Double> decide(Hall state, Context context, Seat command) {
            return Decision.persist(command, command.bill);
        }

        @Override
        public Hall apply(Hall state, Seat event) {
            return state.with(event);
        }
    }

    /**
     * @param wrapped whether the snapshot codec hides the JSON codec, and so its data format
     * @param keepsPlaces a changed rule: a guest who returns keeps the earlier place in the order
     */
    record ByCommands(boolean wrapped, boolean keepsPlaces)
            implements StateMachine<Hall, Seat, Hall> {
        @Override
        public Hall empty() {
            return Hall.EMPTY;
        }

        @Override
        public Applied<Hall, Hall> apply(Hall state, Context context, Seat command) {
            Hall next = state.with(command);
            if (!keepsPlaces) return new Applied<>(next, next);
            Map<String, Double> bills = new LinkedHashMap<>(state.bills);
            bills.putAll(next.bills);
            return new Applied<>(new Hall(bills, next.guests), next);
        }

        @Override
        public Codec<Seat, Hall> codec() {
            return JsonCodec.of(Seat.class, Hall.class);
        }

        @Override
        public SnapshotCodec<Hall> snapshots() {
            SnapshotCodec<Hall> json = JsonCodec.snapshots(Hall.class);
            if (!wrapped) return json;
            return new SnapshotCodec<>() {
                @Override
                public Iterator<byte[]> encode(Hall state) {
                    return Digests.records(json, state, 1).iterator();
                }

                @Override
                public Hall decode(Iterator<byte[]> records) {
                    return json.decode(records);
                }
            };
        }
    }
}
