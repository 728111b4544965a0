package io.ringfence.protocol.simulation;

import java.util.ArrayList;
import java.util.List;

/**
 * Places leaders as an operator would who keeps one: it moves on when it has to, and never ends.
 */
final class SimSingleton implements SimPlacement {
    private final World world;

    SimSingleton(World world) {
        this.world = world;
    }

    /** To the next node that is up. */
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
        // It waits at its place until it is needed again.
    }
}
