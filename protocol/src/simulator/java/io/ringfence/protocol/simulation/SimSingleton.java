package io.ringfence.protocol.simulation;

import java.util.ArrayList;
import java.util.List;

/** Keeps one leader running: it moves to another node on a transfer, and is never stopped. */
final class SimSingleton implements SimPlacement {
    private final SimCluster world;

    SimSingleton(SimCluster world) {
        this.world = world;
    }

    /** Moves the leader to the next node that is up. */
    @Override
    public void onHandOver(SimNode n) {
        List<SimNode> all = new ArrayList<>(world.nodes().values());
        int here = all.indexOf(n);
        for (int i = 1; i < all.size(); i++) {
            SimNode next = all.get((here + i) % all.size());
            if (!next.up) continue;
            n.leading = false;
            if (!next.leading) world.lead(next);
            return;
        }
    }

    @Override
    public void onEnd(SimNode n) {
        // The leader stays on its node, and waits until it is needed again.
    }
}
