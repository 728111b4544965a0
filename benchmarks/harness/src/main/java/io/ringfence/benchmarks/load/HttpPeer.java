package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.net.URI;

/** A system whose client writes over HTTP, so that another load generator can replace it. */
public interface HttpPeer extends Peer {
    /** The base URI for writes: a {@code PUT} to this URI plus a key stores the body. */
    URI keys(Site site) throws IOException, InterruptedException;
}
