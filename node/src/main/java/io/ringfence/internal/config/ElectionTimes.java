package io.ringfence.internal.config;

import com.typesafe.config.Config;
import io.ringfence.Settings;
import io.ringfence.protocol.LeaderSettings;
import io.ringfence.protocol.leader.Candidacy;
import java.time.Duration;

/** The staggered election timeouts, after which nodes start a leader. */
public final class ElectionTimes {
    /** The stagger between nodes. A healthy candidate sends its first pre-vote within it. */
    private static final Duration TURN = Duration.ofMillis(200);

    private ElectionTimes() {}

    /**
     * The silence timeout is at least the election timeout: for that long, replicas consider a
     * leader alive and say so in pre-vote responses, so an earlier campaign would fail.
     */
    public static Candidacy.Times of(Config config) {
        LeaderSettings settings = Settings.of(config).leader();
        long silence = config.getDuration("ringfence.leader.silence").toMillis();
        long election = settings.electionTimeoutMillis();
        return new Candidacy.Times(
                Math.max(silence, election), TURN.toMillis(), election, settings.backoffMillis());
    }
}
