package io.ringfence.internal.membership;

import akka.event.EventStream;
import akka.remote.PhiAccrualFailureDetector;
import com.typesafe.config.Config;

/**
 * Akka's failure detector, with two more sources. A process whose socket has closed and refuses a
 * new connection is unavailable, whatever its last heartbeats said ({@link ProcessProbe}). A node
 * whose heartbeats are overdue only here is available, because the other voters reach it: otherwise
 * one broken link would stop all membership changes.
 */
public final class ProbeFailureDetector extends PhiAccrualFailureDetector {
    private final ReachabilityState reachability;

    /** A late heartbeat: one in five comes later still. */
    private static final double DOUBT = 0.1;

    /** Called by Akka, once for each address. */
    public ProbeFailureDetector(Config config, EventStream stream) {
        super(config, stream);
        this.reachability = ReachabilityState.of(stream);
    }

    /** Akka tells the address by a field, after the constructor. */
    @Override
    public boolean isAvailable() {
        boolean heard = super.isAvailable();
        reachability.silent(address(), !heard);
        reachability.suspected(address(), phi() > DOUBT);
        if (reachability.isGone(address())) return false;
        if (heard) reachability.heard(address());
        return heard || reachability.isVouchedFor(address());
    }
}
