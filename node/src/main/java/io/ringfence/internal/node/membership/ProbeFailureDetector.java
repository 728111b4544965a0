package io.ringfence.internal.node.membership;

import akka.event.EventStream;
import akka.remote.PhiAccrualFailureDetector;
import com.typesafe.config.Config;
import io.ringfence.internal.replica.peers.ProcessProbe;
import io.ringfence.internal.replica.peers.ReachabilityState;

/**
 * Akka's failure detector with two more inputs. A process that has closed its socket and refuses a
 * new connection is unavailable, regardless of its last heartbeats ({@link ProcessProbe}). A node
 * whose heartbeats are overdue only here is available, because the other voters reach it: otherwise
 * one broken link would block all membership changes.
 */
public final class ProbeFailureDetector extends PhiAccrualFailureDetector {
    private final ReachabilityState reachability;

    /** The phi above which a heartbeat counts as late. One heartbeat in five exceeds it. */
    private static final double SUSPICION_PHI = 0.1;

    /** Called by Akka, once for each address. */
    public ProbeFailureDetector(Config config, EventStream stream) {
        super(config, stream);
        this.reachability = ReachabilityState.of(stream);
    }

    /** Akka tells the detector its address through a field, after the constructor has run. */
    @Override
    public boolean isAvailable() {
        boolean heard = super.isAvailable();
        reachability.silent(address(), !heard);
        reachability.suspected(address(), phi() > SUSPICION_PHI);
        if (reachability.isGoneForDowning(address())) return false;
        if (heard) reachability.heard(address());
        return heard || reachability.isVouchedFor(address());
    }
}
