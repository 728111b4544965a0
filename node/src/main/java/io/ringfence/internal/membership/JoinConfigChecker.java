package io.ringfence.internal.membership;

import akka.cluster.ConfigValidation;
import akka.cluster.Invalid;
import akka.cluster.JoinConfigCompatChecker;
import akka.cluster.Valid$;
import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Rejects joining nodes whose settings would break the group: different snapshot positions
 * (replicas compare digests at equal positions), read lease or voters. Akka calls it on both the
 * joining and the admitting node. Nodes without a replica may have any settings.
 */
public final class JoinConfigChecker extends JoinConfigCompatChecker {
    private static final String REPLICA = "ringfence.replica";

    /** The voters of {@code ./ringfence}. Applications name the voters of their groups in code. */
    private static final String VOTERS = "ringfence.voters";

    /** Nodes with Cluster Sharding compare this setting, even with nodes that do not use it. */
    private static final String SHARDING = "akka.cluster.sharding.state-store-mode";

    private static final List<String> EQUAL =
            List.of(
                    VOTERS,
                    "ringfence.profile",
                    "ringfence.read-lease",
                    "ringfence.snapshots.every-entries",
                    "ringfence.snapshots.every-size",
                    "ringfence.snapshots.fingerprint-every-entries",
                    "ringfence.snapshots.tail-entries",
                    "ringfence.snapshots.tail-size");

    @Override
    public Seq<String> requiredKeys() {
        List<String> keys = new ArrayList<>(EQUAL);
        keys.add(REPLICA);
        keys.add(SHARDING);
        return seq(keys);
    }

    @Override
    public ConfigValidation check(Config theirs, Config ours) {
        if (!hostsReplica(theirs) || !hostsReplica(ours)) return Valid$.MODULE$;
        List<String> different =
                EQUAL.stream()
                        .filter(key -> isSet(theirs, key) && isSet(ours, key))
                        .filter(key -> !text(theirs, key).equals(text(ours, key)))
                        .map(key -> different(key, theirs, ours))
                        .toList();
        return different.isEmpty() ? Valid$.MODULE$ : new Invalid(seq(different));
    }

    /** A node of another release may not have the setting. */
    private static boolean isSet(Config config, String key) {
        return config.hasPath(key) && !text(config, key).isEmpty();
    }

    private static boolean hostsReplica(Config config) {
        return config.hasPath(REPLICA) && !config.getString(REPLICA).isEmpty();
    }

    private static String different(String key, Config theirs, Config ours) {
        return "%s is '%s' there and '%s' here, but must be the same on every node"
                .formatted(key, text(theirs, key), text(ours, key));
    }

    private static String text(Config config, String key) {
        return config.getAnyRef(key).toString();
    }

    private static Seq<String> seq(List<String> strings) {
        return CollectionConverters.asScala(strings).toSeq();
    }
}
