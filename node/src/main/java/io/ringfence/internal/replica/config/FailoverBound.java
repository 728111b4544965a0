package io.ringfence.internal.replica.config;

import com.typesafe.config.Config;
import io.ringfence.RingfenceConfig;
import io.ringfence.protocol.internal.leader.Candidacy;

/**
 * The longest time without a leader that a node's settings allow, if a quorum of the voters is
 * alive, no message is lost, and processes and databases respond at once. Delays and lost messages
 * add to these times. All times are in milliseconds.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param detectedMillis until an unresponsive leader is detected; a crashed leader is detected at
 *     once
 * @param probedMillis until the replicas no longer wait for the old leader
 * @param electedMillis until a node has started the next leader, a quorum has granted it an epoch,
 *     and its first entry is committed
 * @param heldMillis until no vote is held for the old leader's lease; 0 in a group without lease
 *     reads
 */
public record FailoverBound(
        long detectedMillis, long probedMillis, long electedMillis, long heldMillis) {
    /**
     * The steps of an election: pre-vote, vote, reading the log, opening streams, and the no-op
     * entry. Each starts on a message, or at the next tick if the message came too early.
     */
    private static final int STEPS = 5;

    /**
     * Computes the bound from the result of {@link RingfenceConfig#load}.
     *
     * @throws com.typesafe.config.ConfigException when a setting is missing or invalid
     */
    public static FailoverBound of(Config config) {
        Settings settings = Settings.of(config);
        Candidacy.Times times = settings.election();
        return new FailoverBound(
                times.silence(),
                times.election(),
                times.turn() + STEPS * settings.tick().toMillis(),
                settings.times().heldMillis());
    }

    /** The bound after a crash of the leader's process, which is detected at once. */
    public long endedMillis() {
        return heldMillis + electedMillis;
    }

    /**
     * The bound for an unresponsive leader. The replicas' election timeout runs while the loss is
     * being detected.
     */
    public long silentMillis() {
        return Math.max(detectedMillis, Math.max(probedMillis, heldMillis)) + electedMillis;
    }

    @Override
    public String toString() {
        return String.format(
                "a crashed leader is replaced within %d ms, and an unresponsive leader within %d ms"
                        + " (detected %d ms, elected %d ms%s); slow or lost messages add to these"
                        + " times",
                endedMillis(),
                silentMillis(),
                detectedMillis,
                electedMillis,
                heldMillis == 0 ? "" : ", votes held " + heldMillis + " ms");
    }
}
