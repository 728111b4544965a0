package io.ringfence.protocol.internal.search;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.search.Scenario.Move;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The moves that scenarios allow, and the steps that prepare their start states. */
final class Moves {
    private Moves() {}

    static Move campaign(ReplicaId on) {
        return new Move("a candidate starts on " + on, world -> world.campaign(on));
    }

    static Move tick(ReplicaId on) {
        return new Move("the timers of the leader on " + on + " expire", world -> world.tick(on));
    }

    static Move elapse(int millis) {
        return new Move(millis + " ms pass", world -> world.elapse(millis));
    }

    static Move propose(ReplicaId on) {
        return new Move("a client writes on " + on, world -> world.propose(on));
    }

    static Move read(ReplicaId on) {
        return new Move("a client reads on " + on, world -> world.read(on));
    }

    static Move change(ReplicaId on, MemberChange change) {
        return new Move("an operator requests " + change, world -> world.change(on, change));
    }

    static Move restart(ReplicaId id) {
        return new Move(id + " restarts", world -> world.restart(id));
    }

    static Move wipe(ReplicaId id) {
        return new Move(id + " loses its disk", world -> world.wipe(id), true);
    }

    static Move swapDisks(ReplicaId id) {
        return new Move(id + " gets its former disk back", world -> world.swapDisks(id), true);
    }

    static Move quarantine(ReplicaId id) {
        return new Move(id + " cannot read its state", world -> world.quarantine(id));
    }

    static Move alterState(ReplicaId id) {
        return new Move("the state of " + id + " is altered", world -> world.alterState(id));
    }

    static Move corruptSnapshot(ReplicaId id) {
        return new Move(id + " restarts with a corrupt snapshot", w -> w.corruptSnapshot(id));
    }

    static Move corruptChunks() {
        return new Move("the chunks in flight are corrupted", World::corruptChunksInFlight);
    }

    /** The move, for whichever replica. */
    static Move[] anywhere(Function<ReplicaId, Move> move) {
        return World.REPLICAS.stream().map(move).toArray(Move[]::new);
    }

    static Predicate<Packet> among(ReplicaId... nodes) {
        List<ReplicaId> connected = List.of(nodes);
        return packet -> connected.contains(packet.from()) && connected.contains(packet.to());
    }

    static Predicate<Packet> kind(Class<? extends Message> kind) {
        return packet -> kind.isInstance(packet.message());
    }

    /** Delivers the matching packets until none is left, and loses all others. */
    static Consumer<World> only(Predicate<Packet> matching) {
        return world -> {
            world.deliverAll(matching);
            world.lose(any -> true);
        };
    }

    /**
     * The leader on the first node tells these nodes all that it knows. The others hear nothing.
     */
    static Consumer<World> settle(ReplicaId... nodes) {
        return world -> {
            for (int i = 0; i < 3; i++) {
                world.deliverAll(among(nodes));
                world.tick(nodes[0]);
            }
            only(among(nodes)).accept(world);
        };
    }

    /** These nodes elect a leader on the first one, which then serves. */
    static Consumer<World> elect(ReplicaId... nodes) {
        return campaign(nodes[0]).effect().andThen(settle(nodes));
    }

    /** The leader on the first node replicates a command to these nodes. */
    static Consumer<World> write(ReplicaId... nodes) {
        return propose(nodes[0]).effect().andThen(settle(nodes));
    }

    static Consumer<World> stopLeader(ReplicaId on) {
        return world -> world.stopLeader(on);
    }
}
