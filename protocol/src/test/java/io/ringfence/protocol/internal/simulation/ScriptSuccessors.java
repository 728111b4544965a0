package io.ringfence.protocol.internal.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The nodes that a script has named to take over from the next leaders that hand over. */
final class ScriptSuccessors implements SimPlacement {
    private final SimCluster world;
    private final Deque<SimNode> next = new ArrayDeque<>();

    ScriptSuccessors(SimCluster world) {
        this.world = world;
    }

    void name(List<SimNode> successors) {
        next.clear();
        next.addAll(successors);
    }

    @Override
    public void onHandOver(SimNode n) {
        SimNode successor = next.poll();
        if (successor == null) return;
        n.leading = false;
        if (!successor.leading) world.leaders().start(successor);
    }

    @Override
    public void onEnd(SimNode n) {
        // The leader stays until the script stops it.
    }
}
