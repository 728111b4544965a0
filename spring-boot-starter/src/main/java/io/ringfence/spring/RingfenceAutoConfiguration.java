package io.ringfence.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.EventSourced;
import io.ringfence.api.StateMachine;
import io.ringfence.entity.Entity;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.internal.server.HttpException;
import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/**
 * Runs a replica for each bean of {@link EventSourced} or {@link StateMachine}, in a group that has
 * the bean's name. All beans of {@link Entity} share the group {@code entities}. It defines these
 * beans:
 *
 * <ul>
 *   <li>a {@code HostedGroup} for each state machine, with the types of its commands and replies,
 *       or {@code HostedPartitions} for one that is {@code Partitioned};
 *   <li>an {@code EntityClient} for each kind of entity, with its types;
 *   <li>the {@link ReplicaHost}, and an {@link OperatorHttp} with the status page;
 *   <li>the health indicator {@code ringfence}, if the application has the actuator.
 * </ul>
 *
 * <p>Each bean of {@code Outbox} or {@code EntityOutbox} is the handler of that outbox, and each
 * {@code StateTable} is kept up to date. The settings come from the properties {@code ringfence.*}
 * and {@code akka.*}. An application with a {@code ReplicaHost} bean of its own gets none of this.
 */
@AutoConfiguration
public final class RingfenceAutoConfiguration {
    static final String HOST = "ringfenceHost";

    private static final Logger LOG = LoggerFactory.getLogger(RingfenceAutoConfiguration.class);

    RingfenceAutoConfiguration() {}

    @Bean
    SmartInitializingSingleton ringfenceUnusedSettings(
            ConfigurableListableBeanFactory beans, Environment environment) {
        return () -> {
            if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, StarterNode.class).length
                    == 0) {
                new SpringSettings(environment).requireNone();
            }
        };
    }

    static final class OnMachine extends AnyNestedCondition {
        OnMachine() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnBean(EventSourced.class)
        interface OfEvents {}

        @ConditionalOnBean(StateMachine.class)
        interface OfCommands {}

        @ConditionalOnBean(Entity.class)
        interface OfEntities {}
    }

    /** Never lazy: the other nodes and the operators need this node before its first request. */
    @Lazy(false)
    @Configuration(proxyBeanMethods = false)
    @Conditional(OnMachine.class)
    @ConditionalOnMissingBean(ReplicaHost.class)
    @Import({Boot3Health.class, Boot4Health.class})
    static final class Replica {
        /** Runs before a test's overrides, such as {@code @MockitoBean}, look for the clients. */
        @Bean
        static BeanDefinitionRegistryPostProcessor ringfenceClients() {
            return beans -> {
                MachineBeans machines = new MachineBeans((ConfigurableListableBeanFactory) beans);
                machines.defineClients();
                new EntityBeans(machines).defineClients();
            };
        }

        @Bean
        StarterNode ringfenceNode(Environment environment) throws IOException {
            Config settings = new SpringSettings(environment).read();
            return new StarterNode(
                    isTraining()
                            ? settings.withValue(
                                    "ringfence.node.temporary", ConfigValueFactory.fromAnyRef(true))
                            : settings);
        }

        /** In a training run, Spring halts the JVM once all beans exist, and closes none. */
        private static boolean isTraining() {
            return "onRefresh"
                    .equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
        }

        @Bean
        SmartInitializingSingleton ringfenceTraining(StarterNode node, ReplicaHost<?, ?> host) {
            return () -> {
                if (!isTraining()) return;
                try (node) {
                    host.close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            };
        }

        @Bean(HOST)
        ReplicaHost<?, ?> ringfenceHost(
                StarterNode node,
                ConfigurableListableBeanFactory beans,
                ObjectProvider<MeterRegistry> metrics,
                ObjectProvider<ObservationRegistry> observations,
                ObjectProvider<ReplicaSetupCustomizer> customizers)
                throws InterruptedException {
            // The status page reads a registry of its own, which is the only one at the top level.
            CompositeMeterRegistry both =
                    new CompositeMeterRegistry()
                            .add(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
            metrics.ifUnique(given -> both.add(new CompositeMeterRegistry().add(given)));
            try {
                ReplicaSetup<?, ?> setup =
                        setup(node, new MachineBeans(beans))
                                .withMetrics(both)
                                .withObservations(
                                        observations.getIfUnique(() -> ObservationRegistry.NOOP));
                for (ReplicaSetupCustomizer each : customizers.orderedStream().toList()) {
                    setup = each.customize(setup);
                }
                return setup.start();
            } catch (IllegalArgumentException | ConfigException e) {
                throw new StartupException(e.getMessage(), e);
            }
        }

        private static ReplicaSetup<?, ?> setup(StarterNode node, MachineBeans machines) {
            List<Group<?, ?, ?>> groups = new ArrayList<>();
            for (String name : machines.names()) {
                groups.add(machines.group(name, () -> node.partitions(name)));
            }
            new EntityBeans(machines).group(node.entityPartitions()).ifPresent(groups::add);
            ReplicaSetup<?, ?> setup = null;
            for (Group<?, ?, ?> each : groups) {
                Group<?, ?, ?> group = each.withVoters(node.voters());
                setup = setup == null ? node.setup(group) : setup.withGroup(group);
            }
            if (setup != null) return setup;
            throw new StartupException(
                    "a state machine must be a singleton bean of the context that has the starter's"
                            + " auto-configuration, and not of its parent");
        }

        /** Null, which is no bean, if the server is turned off. */
        @Bean
        OperatorHttp ringfenceHttp(StarterNode node, ReplicaHost<?, ?> host) {
            Optional<HttpListening> listening =
                    node.listening(
                            host.system()
                                    .settings()
                                    .config()
                                    .getDuration("ringfence.http.tls-reload"));
            if (listening.isEmpty()) return null;
            try {
                OperatorHttp http = OperatorHttp.start(host, listening.get());
                LOG.info("the status page is at {}/", http.urlAt(listening.get().host()));
                return http;
            } catch (HttpException e) {
                throw new StartupException(
                        e.getMessage()
                                + ". Set ringfence.node.http-port to another port, or to -1 for no"
                                + " status page",
                        e);
            }
        }

        @Bean
        OutboxBeans ringfenceOutboxes(ConfigurableListableBeanFactory beans) {
            return new OutboxBeans(new MachineBeans(beans));
        }
    }
}
