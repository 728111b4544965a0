package io.ringfence.internal.node.validation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import io.ringfence.api.internal.MajorityLease;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.config.Rosters;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.snapshot.ChunkStores;
import io.ringfence.protocol.internal.values.Follower;
import java.util.ArrayList;
import java.util.List;

/** Finds settings that look harmless, but would break a guarantee or keep a group from working. */
public final class ConfigValidator {
    private static final String CHUNK = "ringfence.chunk-store.chunk-bytes";

    /** The shortest read lease, in ticks. A lease is renewed on ticks, several times per lease. */
    private static final int LEASE_TICKS = 10;

    private final Config config;
    private final Settings settings;
    private final List<String> problems = new ArrayList<>();

    private ConfigValidator(Config config) {
        this.config = config;
        this.settings = Settings.of(config); // Throws for an invalid value.
    }

    /** Returns one message for each problem in an actor system's configuration, with the remedy. */
    public static List<String> in(Config config) {
        ConfigValidator configValidator = new ConfigValidator(config);
        configValidator.cluster();
        MajorityLease.danger(config).ifPresent(configValidator.problems::add);
        configValidator.journals();
        configValidator.leader();
        configValidator.frame();
        configValidator.chunkStore();
        configValidator.activation();
        return List.copyOf(configValidator.problems);
    }

    /** Throws {@link IllegalArgumentException} with all problems, if there are any. */
    public static void check(Config config) {
        List<String> problems = in(config);
        if (problems.isEmpty()) return;
        throw new IllegalArgumentException(
                "these settings are invalid: " + String.join("; ", problems));
    }

    private void rejectIf(boolean invalid, String message) {
        if (invalid) problems.add(message);
    }

    private void activation() {
        String value = config.getString("ringfence.activation");
        rejectIf(
                !value.equals("automatic") && !value.equals("manual"),
                "ringfence.activation is '" + value + "', but must be automatic or manual");
    }

    private void cluster() {
        String provider = config.getString("akka.actor.provider");
        rejectIf(
                !provider.equals("cluster"),
                "akka.actor.provider is '"
                        + provider
                        + "', but must be 'cluster', because replicas communicate through Akka"
                        + " Cluster");
        boolean hasVoterRole = config.getStringList("akka.cluster.roles").contains(Roles.ROLE);
        boolean reader = Rosters.isReader(config);
        rejectIf(
                hasVoterRole && reader,
                "akka.cluster.roles has '"
                        + Roles.ROLE
                        + "', the role of voting nodes, but ringfence.reader is on: remove one of"
                        + " the two settings");
        rejectIf(
                !hasVoterRole && !reader,
                "akka.cluster.roles lacks '"
                        + Roles.ROLE
                        + "', so the other nodes would not notice at once when this node exits:"
                        + " create the configuration with RingfenceConfig.load");
        rejectIf(
                !config.getBoolean("akka.cluster.run-coordinated-shutdown-when-down"),
                "akka.cluster.run-coordinated-shutdown-when-down is off: a node that was downed"
                        + " would neither stop nor rejoin");
    }

    /** Checks the template, and the section of each replica. */
    private void journals() {
        journal("ringfence.journal");
        if (!config.hasPath("ringfence.journals")) return;
        ConfigObject groups = config.getObject("ringfence.journals");
        for (String group : groups.keySet()) {
            for (String replica : groups.toConfig().getObject(group).keySet()) {
                journal("ringfence.journals." + group + "." + replica);
            }
        }
    }

    private void journal(String path) {
        String mode = path + ".replay-filter.mode";
        if (!config.hasPath(mode)) return;
        rejectIf(
                !config.getString(mode).equals("fail"),
                mode
                        + " is '"
                        + config.getString(mode)
                        + "', but must be 'fail', so that two writers of one replica's journal are"
                        + " reported");
    }

    private void leader() {
        long tick = settings.tick().toMillis();
        long heartbeat = settings.leader().heartbeatMillis();
        rejectIf(
                heartbeat < tick,
                "ringfence.leader.heartbeat, %d ms, is shorter than ringfence.tick, %d ms"
                        .formatted(heartbeat, tick));
        long lease = settings.readLease().toMillis();
        rejectIf(
                lease != 0
                        && (lease < LEASE_TICKS * tick || lease > Follower.Times.LEASE_MILLIS_MAX),
                "ringfence.read-lease is %d ms, and has to be 0, or from %d ms to %d ms"
                        .formatted(lease, LEASE_TICKS * tick, Follower.Times.LEASE_MILLIS_MAX));
    }

    /** Artery silently drops a message that is too large. */
    private void frame() {
        fits("ringfence.leader.batch-size", settings.leader().batchBytesMax());
        fits("ringfence.leader.command-size", settings.leader().commandBytesMax());
        fits("ringfence.reply-size", settings.sizes().replyBytes());
    }

    /** Otherwise a bad setting would only show when a replica fails to load its snapshot. */
    private void chunkStore() {
        try {
            ChunkStores.of(config);
            fits(CHUNK, config.getBytes(CHUNK));
        } catch (ConfigException | IllegalArgumentException | StartupException e) {
            problems.add(e.getMessage());
        }
    }

    private void fits(String path, long bytes) {
        long frame = config.getBytes(SizeLimits.FRAME);
        rejectIf(
                bytes + SizeLimits.ENVELOPE_BYTES > frame,
                ("%s (%d bytes) plus %d bytes of overhead exceeds %s (%d bytes);"
                                + " Akka would drop such messages")
                        .formatted(
                                path, bytes, SizeLimits.ENVELOPE_BYTES, SizeLimits.FRAME, frame));
    }
}
