package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.net.URI;

/** A system whose client writes by HTTP, so that another program can do the same. */
public interface HttpPeer extends Peer {
    /** Where its client writes: a {@code PUT} to this and a key stores the body. */
    URI keys(Site site) throws IOException, InterruptedException;
}
