package io.ringfence.internal.config;

import com.typesafe.config.Config;
import io.ringfence.Settings;
import io.ringfence.protocol.LeaderSettings;
import io.ringfence.protocol.leader.Candidacy;
import java.time.Duration;

/** The timeouts by which nodes take turns to start a leader. */
public final class ElectionTimes {
    /** How long each node has its turn. A healthy candidate sends its first pre-vote within it. */
    private static final Duration TURN = Duration.ofMillis(200);

    private ElectionTimes() {}

    /**
     * Replicas count a leader as alive for the time of an election, and say so when one that is to
     * follow asks them. So nobody misses it before.
     */
    public static Candidacy.Times of(Config config) {
        LeaderSettings settings = Settings.of(config).leader();
        long silence = config.getDuration("ringfence.leader.silence").toMillis();
        long election = settings.electionTimeoutMillis();
        return new Candidacy.Times(
                Math.max(silence, election), TURN.toMillis(), election, settings.backoffMillis());
    }
}
