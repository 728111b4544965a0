package io.ringfence.protocol.internal.simulation;

/** Reacts to simulated leaders that stop, or that request a leadership transfer. */
interface SimPlacement {
    /** Does nothing, so the test has to start each leader. */
    SimPlacement NOBODY =
            new SimPlacement() {
                @Override
                public void onHandOver(SimNode n) {}

                @Override
                public void onEnd(SimNode n) {}
            };

    /** The node's replica is unfit to lead. */
    void onHandOver(SimNode n);

    /** The leader has thrown, and has lost its state. */
    default void onRestart(SimNode n) {}

    /** Another leader is alive. */
    void onEnd(SimNode n);
}
