package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;

/** A system for which backups and restarts are measured too. */
public interface OperatedPeer extends Peer {
    /** Returns when the file contains the complete state. */
    void backup(Site site, Path file) throws IOException, InterruptedException;

    /** Whether that server has caught up, and serves reads from its own state. */
    boolean isReady(Site site, int server) throws InterruptedException;
}
