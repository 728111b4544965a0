package io.ringfence.internal.node.runtime;

import java.util.function.Function;

/**
 * Runs a setup as the standalone server.
 *
 * @param <H> the host
 */
public interface StandaloneServer<H> {
    /**
     * Runs the host on the calling thread, until the process is signalled to stop, or the replica
     * cannot continue.
     *
     * @return whether the host stopped cleanly
     */
    boolean serve(Function<H, NodeProgram> program) throws InterruptedException;
}
