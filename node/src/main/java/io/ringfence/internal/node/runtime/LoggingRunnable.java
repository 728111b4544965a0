package io.ringfence.internal.node.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the exceptions of a periodic task, because an executor would never run it again. */
record LoggingRunnable(Runnable round) implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    @Override
    public void run() {
        try {
            round.run();
        } catch (RuntimeException e) {
            LOG.warn("a check of the database and the cluster failed; it will be repeated", e);
        }
    }
}
