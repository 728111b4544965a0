package io.ringfence.protocol.simulation;

/** What becomes of the leaders of a simulated world that give up their place. */
interface SimPlacement {
    /** Nothing: whoever wants a leader there says so. */
    SimPlacement NOBODY =
            new SimPlacement() {
                @Override
                public void onHandOver(SimNode n) {}

                @Override
                public void onEnd(SimNode n) {}
            };

    /** The replica there is not fit for a leader. */
    void onHandOver(SimNode n);

    /** Another leader is alive. */
    void onEnd(SimNode n);
}
