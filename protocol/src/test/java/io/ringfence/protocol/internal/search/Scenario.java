package io.ringfence.protocol.internal.search;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A start state and the bounds of a search from it. Requests are always delivered in any order, or
 * never. A response arrives at once, unless {@link #lateResponses} lets it arrive later, or never.
 */
final class Scenario {
    /** Something that happens apart from the delivery of a message. */
    record Move(String text, Consumer<World> effect, boolean changesDisk) {
        Move(String text, Consumer<World> effect) {
            this(text, effect, false);
        }
    }

    /** Any of the moves may happen at any point, at most that many times in all. */
    record Allowance(int times, List<Move> moves) {}

    final String name;
    final List<Allowance> allowances = new ArrayList<>();
    Consumer<World> start = unused -> {};
    long termMax = Long.MAX_VALUE;
    int lateResponses;
    int duplicates;
    int batchEntries = 8;
    long leaseMillis;
    SnapshotSettings snapshots = SnapshotSettings.OFF;
    boolean heals;
    boolean localLags;
    private List<ReplicaId> voters = World.REPLICAS;

    Scenario(String name) {
        this.name = name;
    }

    /** Adds steps that prepare the start state from empty disks, under the rules being searched. */
    Scenario given(Consumer<World> steps) {
        start = start.andThen(steps);
        return this;
    }

    Scenario given(Move move) {
        return given(move.effect());
    }

    Scenario may(int times, Move... moves) {
        allowances.add(new Allowance(times, List.of(moves)));
        return this;
    }

    /** A candidate ends instead of campaigning in a later term. */
    Scenario upToTerm(long term) {
        termMax = term;
        return this;
    }

    Scenario lateResponses(int times) {
        lateResponses = times;
        return this;
    }

    Scenario duplicates(int times) {
        duplicates = times;
        return this;
    }

    /** Messages between a leader and the replica on its node are delayed and lost like others. */
    Scenario localLags() {
        localLags = true;
        return this;
    }

    Scenario oneEntryPerAppend() {
        batchEntries = 1;
        return this;
    }

    Scenario readLease(long millis) {
        leaseMillis = millis;
        return this;
    }

    Scenario snapshots(SnapshotSettings settings) {
        snapshots = settings;
        return this;
    }

    /** The other replicas are started to join the group. */
    Scenario initialVoters(ReplicaId... initial) {
        voters = List.of(initial);
        return this;
    }

    /** Also checks {@link Healing} from every state. */
    Scenario heals() {
        heals = true;
        return this;
    }

    Roster roster(ReplicaId of) {
        return voters.contains(of) ? new Roster("g", voters) : Roster.joining("g");
    }

    @Override
    public String toString() {
        return name;
    }
}
