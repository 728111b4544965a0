package io.ringfence.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.HostedGroup;
import io.ringfence.api.EventSourced;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.spring.StarterTest.Guests;
import io.ringfence.spring.StarterTest.Orders;
import io.ringfence.spring.StarterTest.Total;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.aot.generate.ClassNameGenerator;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;
import org.springframework.javapoet.ClassName;

/** How the starter's beans are defined. No test here starts a replica. */
class BeanDefinitionsTest {
    @AutoClose
    final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    private final ApplicationContextRunner starter =
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(RingfenceAutoConfiguration.class));

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(RingfenceAutoConfiguration.class)
    static class Machines {
        @Bean
        FactoryBean<Total> made() {
            throw new AssertionError("created too early");
        }

        @Bean
        @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.INTERFACES)
        EventSourced<Integer, String, String, Integer> scoped() {
            return new Orders();
        }

        @Bean
        @Scope("prototype")
        Orders prototype() {
            return new Orders();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(RingfenceAutoConfiguration.class)
    static class Plain {
        @Bean
        Orders orders() {
            return new Orders();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Untyped {
        @Bean
        Entity<?, ?, ?, ?> guests() {
            return new Guests();
        }
    }

    /** Kotlin writes these wildcards in a supertype, but not where the client is injected. */
    interface Lines
            extends Entity<Map<String, ? extends List<? extends Number>>, Long, Long, Long> {}

    interface Search extends EventSourced<Long, Long, Long, List<? extends Number>> {}

    private static void assertRefused(ApplicationContextRunner application, String why) {
        application.run(failed -> assertThat(failed).getFailure().hasMessageContaining(why));
    }

    private String[] clients(Class<?> command, Class<?> reply) {
        return context.getBeanFactory()
                .getBeanNamesForType(
                        ResolvableType.forClassWithGenerics(HostedGroup.class, command, reply),
                        true,
                        false);
    }

    private String[] clients(ParameterizedTypeReference<?> type) {
        return context.getBeanFactory()
                .getBeanNamesForType(ResolvableType.forType(type), true, false);
    }

    @Test
    void aClientIsFoundWithAndWithoutTheWildcardsOfItsTypes() {
        var lines =
                new ParameterizedTypeReference<
                        EntityClient<Map<String, List<Number>>, Long, Long>>() {};
        var declaredLines =
                new ParameterizedTypeReference<
                        EntityClient<
                                Map<String, ? extends List<? extends Number>>, Long, Long>>() {};
        var search = new ParameterizedTypeReference<HostedGroup<Long, List<Number>>>() {};
        var declaredSearch =
                new ParameterizedTypeReference<HostedGroup<Long, List<? extends Number>>>() {};
        var other = new ParameterizedTypeReference<HostedGroup<Long, List<String>>>() {};
        context.register(Plain.class);
        context.registerBean("lines", Lines.class);
        context.registerBean("search", Search.class);

        context.refreshForAotProcessing(new RuntimeHints());

        assertThat(clients(declaredLines)).containsExactly("linesEntities");
        assertThat(clients(declaredSearch)).containsExactly("searchGroup");
        assertThat(clients(lines)).containsExactly("linesEntities");
        assertThat(clients(search)).containsExactly("searchGroup");
        assertThat(clients(other)).isEmpty();
    }

    @Test
    void aFactoryBeanAndAScopedProxyAreStateMachinesButNoPrototype() {
        context.register(Machines.class);

        context.refreshForAotProcessing(new RuntimeHints());

        assertThat(clients(Long.class, Long.class)).containsExactly("madeGroup");
        assertThat(clients(String.class, Integer.class)).containsExactly("scopedGroup");
    }

    @Test
    void codeIsGeneratedAheadOfTime() {
        context.register(Guests.class, Plain.class);
        ClassNameGenerator names = new ClassNameGenerator(ClassName.get(Plain.class));

        assertThat(
                        new ApplicationContextAotGenerator()
                                .processAheadOfTime(
                                        context,
                                        new DefaultGenerationContext(
                                                names, new InMemoryGeneratedFiles())))
                .isNotNull();
    }

    @Test
    void aChildContextLeavesTheSettingsToTheNodeOfItsParent() {
        context.registerBean(StarterNode.class, bean -> bean.setLazyInit(true));
        context.refresh();

        starter.withParent(context)
                .withPropertyValues("ringfence.inspector=on")
                .run(child -> assertThat(child).hasNotFailed());
    }

    @Test
    void aNodeOnANetworkAddressNeedsTls() {
        ApplicationContextRunner exposed =
                starter.withBean("guests", Guests.class)
                        .withPropertyValues("akka.remote.artery.bind.hostname=0.0.0.0");

        assertRefused(exposed, "ringfence.trusted-network = on");
        assertRefused(exposed.withPropertyValues("ringfence.secrets-dir=none"), "none/tls.key");
        assertRefused(
                exposed.withPropertyValues("ringfence.node.tls-ca=ca.pem"),
                "TLS needs both ringfence.node.tls-cert and ringfence.node.tls-key");
    }

    @Test
    void entitiesThatCannotFormAGroupAreRefused() {
        ApplicationContextRunner guests = starter.withBean("guests", Guests.class);

        assertRefused(guests.withPropertyValues("ringfence.node.partitions=65"), "from 1 to 64");
        assertRefused(
                guests.withBean("again", Guests.class), "two kinds of entity are named guests");
        assertRefused(
                guests.withBean("entities", Orders.class), "no state machine can have that name");
        assertRefused(
                starter.withUserConfiguration(Untyped.class),
                "declare the bean guests with its own class");
    }

    @Test
    void aStateMachineInTheParentOnlyIsRefused() {
        context.registerBean(Orders.class, Orders::new);
        context.refresh();

        starter.withParent(context)
                .run(
                        child ->
                                assertThat(child)
                                        .getFailure()
                                        .hasMessageContaining(
                                                "must be a singleton bean of the context"));
    }
}
