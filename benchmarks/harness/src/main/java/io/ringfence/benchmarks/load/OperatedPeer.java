package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;

/** A system whose operators' work is measured too. */
public interface OperatedPeer extends Peer {
    /** Returns when the file has the whole state. */
    void backup(Site site, Path file) throws IOException, InterruptedException;

    /** Whether that server has caught up with the others, and answers reads from its own state. */
    boolean isReady(Site site, int server) throws InterruptedException;
}
