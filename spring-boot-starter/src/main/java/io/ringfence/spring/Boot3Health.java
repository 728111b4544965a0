package io.ringfence.spring;

import io.ringfence.ReplicaHost;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/** The health indicator {@code ringfence} in Spring Boot 3. */
@ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
@ConditionalOnProperty(name = "management.health.ringfence.enabled", matchIfMissing = true)
final class Boot3Health {
    @Bean
    @ConditionalOnMissingBean(name = "ringfenceHealthIndicator")
    HealthIndicator ringfenceHealthIndicator(ReplicaHost<?, ?> host) {
        return () -> {
            NodeHealth now = NodeHealth.of(host);
            return Health.status(now.status()).withDetails(now.details()).build();
        };
    }
}
