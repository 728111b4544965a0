package io.ringfence.protocol.internal.search;

import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.List;

/** Checks that a state is no dead end: once the faults stop, a new leader makes the group whole. */
final class Healing {
    private static final int TICKS = 6;

    private Healing() {}

    static void check(World world) {
        world.lose(any -> true);
        for (ReplicaId on : World.REPLICAS) {
            World.REPLICAS.forEach(world::stopLeader);
            world.campaign(on);
            settle(world, on);
            // The replicas compare their states at a snapshot.
            world.tellLeader(on, new Local.MarkSnapshot(0));
            settle(world, on);
            if (isWhole(world, on)) return;
        }
        List<Node> nodes = World.REPLICAS.stream().map(world::node).toList();
        throw new Broken("the group recovers once the faults stop", nodes.toString());
    }

    private static void settle(World world, ReplicaId on) {
        for (int i = 0; i < TICKS; i++) {
            world.deliverAll(any -> true);
            world.tick(on);
        }
        world.deliverAll(any -> true);
    }

    private static boolean isWhole(World world, ReplicaId on) {
        if (!world.hasLeader(on) || world.leader(on).phase() != LeaderPhase.SERVING) return false;
        Members members = world.leader(on).replication().orElseThrow().membership().members();
        Node.Machine expected = world.node(on).machine();
        return members.voters().keySet().stream()
                .allMatch(
                        id ->
                                world.votes(id, members)
                                        && world.node(id).machine().equals(expected));
    }
}
