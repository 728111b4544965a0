package io.ringfence;

import io.ringfence.protocol.EntryId;

/**
 * Work that runs only while this node leads a group: see {@link GroupHandle#whileLeading}.
 *
 * <p>A leader that is paused or cut off learns late that it was replaced. For that time the task
 * runs on two nodes, so pass {@link Leadership#token} to the resources that it writes to.
 */
@FunctionalInterface
public interface LeaderTask {
    /**
     * Called on a thread of its own for each epoch that this node leads. The thread is interrupted
     * when the epoch ends. After an exception the task runs again, with pauses that grow from 100
     * ms to 30 s; after it has returned, it runs again only in a later epoch.
     *
     * <p>The run of a later epoch waits for the previous run on this node, but only for {@code
     * ringfence.outbox.slow-call}.
     */
    void run(Leadership leadership) throws Exception;

    /** One epoch in which this node leads. */
    interface Leadership {
        /** The first entry of the epoch: a fencing token that is higher for every later leader. */
        EntryId token();

        /** The epoch, as a fencing token for resources that compare one number. */
        default long epoch() {
            return token().epoch().value();
        }

        /** False once this node knows that the epoch has ended, or the task was closed. */
        boolean isActive();
    }
}
