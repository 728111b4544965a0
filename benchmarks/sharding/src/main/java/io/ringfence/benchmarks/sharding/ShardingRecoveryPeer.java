package io.ringfence.benchmarks.sharding;

import java.util.ArrayList;
import java.util.List;

/** Accounts of which few stay active, so that nearly each write first recovers its entity. */
public final class ShardingRecoveryPeer extends ShardingAccountsPeer {
    private static final int ACTIVE_ENTITIES_PER_NODE = 30;

    @Override
    List<String> command(String... arguments) {
        List<String> words = new ArrayList<>(super.command(arguments));
        // The JVM's options follow the name of the program.
        words.addAll(1, ShardingPassivationPeer.passivation(ACTIVE_ENTITIES_PER_NODE));
        return words;
    }
}
