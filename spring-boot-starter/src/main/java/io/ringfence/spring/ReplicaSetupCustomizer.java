package io.ringfence.spring;

import io.ringfence.ReplicaSetup;

/**
 * A bean that changes the starter's setup before the replica starts, for example by {@link
 * ReplicaSetup#withSystem}.
 */
@FunctionalInterface
public interface ReplicaSetupCustomizer {
    ReplicaSetup<?, ?> customize(ReplicaSetup<?, ?> setup);
}
