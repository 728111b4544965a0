package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.coordination.lease.javadsl.Lease;
import akka.coordination.lease.javadsl.LeaseProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The lease that Akka provides to a service with only this module and its default settings. */
class ServiceLeaseTest {
    private static final String PATH = "ringfence.coordination.lease";
    private static final Config SERVICE =
            ConfigFactory.parseString(
                            """
                            akka.actor.provider = cluster
                            akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                            """)
                    .withFallback(ConfigFactory.load());

    private ActorTestKit service;

    @AfterEach
    void stop() {
        service.shutdownTestKit();
    }

    private Lease lease(String settings) {
        service = ActorTestKit.create(ConfigFactory.parseString(settings).withFallback(SERVICE));
        return LeaseProvider.get(service.system()).getLease("jobs", PATH, "a");
    }

    @Test
    void theDefaultSettingsSelectRingfenceLease() {
        assertThat(lease("")).isInstanceOf(RingfenceLease.class);
        assertThat(FencingTokens.get(service.system()).of("jobs")).isEmpty();
    }

    @Test
    void aResolverThatDependsOnItsOwnClusterIsRejected() {
        String settings =
                """
                # In a cluster the resolver itself asks for the lease, and the actor system ends.
                akka.actor.provider = local
                akka.cluster {
                  downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
                  split-brain-resolver {
                    active-strategy = lease-majority
                    lease-majority.lease-implementation = "%s"
                  }
                }
                """
                        .formatted(PATH);
        assertThatThrownBy(() -> lease(settings))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("would down all members");
    }
}
