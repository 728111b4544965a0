package io.ringfence.benchmarks.load;

import java.time.Duration;

/** A system whose servers reach one another through a network with a delay. */
public interface DelayedPeer extends Peer {
    /** From now on a round trip between two servers takes this much longer. */
    void roundTrip(Duration delay);
}
