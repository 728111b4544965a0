package io.ringfence.spring;

import io.ringfence.Group;
import io.ringfence.HostedGroup;
import io.ringfence.HostedPartitions;
import io.ringfence.ReplicaHost;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Partitioned;
import io.ringfence.api.StateMachine;
import io.ringfence.persistence.StartupException;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.aot.BeanRegistrationExcludeFilter;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;

/** The beans that are state machines. The name of each is the name of its group. */
record MachineBeans(ConfigurableListableBeanFactory beans) {
    List<String> names() {
        return Stream.of(EventSourced.class, StateMachine.class)
                .flatMap(this::singletons)
                .distinct()
                .sorted()
                .toList();
    }

    Stream<String> singletons(Class<?> type) {
        return Stream.of(beans.getBeanNamesForType(type, true, false)).filter(this::isSingleton);
    }

    /**
     * Asks the definition, because the bean factory would create a {@link FactoryBean} to ask it.
     */
    private boolean isSingleton(String name) {
        return !beans.containsBeanDefinition(name)
                || beans.getMergedBeanDefinition(name).isSingleton();
    }

    boolean isPartitioned(String name) {
        return Partitioned.class.isAssignableFrom(typeOf(name).toClass());
    }

    /** {@code partitions} is asked only for a state machine that is {@link Partitioned}. */
    Group<?, ?, ?> group(String name, IntSupplier partitions) {
        Object machine = beans.getBean(name);
        if (machine instanceof Partitioned<?, ?, ?, ?> keyed) {
            if (isPartitioned(name)) {
                return Group.of(name, keyed).withPartitions(partitions.getAsInt());
            }
            throw new StartupException(
                    "declare the bean " + name + " with its own class, or as Partitioned");
        }
        return machine instanceof EventSourced<?, ?, ?, ?> sourced
                ? Group.of(name, sourced)
                : Group.of(name, (StateMachine<?, ?, ?>) machine);
    }

    /**
     * Defines a {@link HostedGroup} or {@link HostedPartitions} with the types of each state
     * machine, without creating a bean yet.
     */
    void defineClients() {
        for (String name : names()) {
            Class<?> type = isPartitioned(name) ? HostedPartitions.class : HostedGroup.class;
            define(
                    name + "Group",
                    clientType(type, typeOf(name)),
                    () ->
                            isPartitioned(name)
                                    ? hosted(name).partitions().orElseThrow()
                                    : hosted(name));
        }
    }

    /** Defines a client, which is created after the host. */
    void define(String bean, ResolvableType type, Supplier<?> instance) {
        // A test may define the client itself.
        if (beans.containsLocalBean(bean) && beans.isTypeMatch(bean, type.toClass())) return;
        RootBeanDefinition client = new RootBeanDefinition(type.toClass());
        client.setAttribute(AotFilter.class.getName(), true);
        client.setTargetType(type);
        client.setDependsOn(RingfenceAutoConfiguration.HOST);
        client.setInstanceSupplier(instance);
        ((BeanDefinitionRegistry) beans).registerBeanDefinition(bean, client);
    }

    /**
     * The clients are defined at each start: generated code cannot name types that are not public.
     */
    static final class AotFilter implements BeanRegistrationExcludeFilter {
        @Override
        public boolean isExcludedFromAotProcessing(RegisteredBean bean) {
            return bean.getMergedBeanDefinition().hasAttribute(AotFilter.class.getName());
        }
    }

    ReplicaHost<?, ?> host() {
        return beans.getBean(RingfenceAutoConfiguration.HOST, ReplicaHost.class);
    }

    HostedGroup<?, ?> hosted(String name) {
        return host().groups().stream()
                .filter(group -> group.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static ResolvableType clientType(Class<?> client, ResolvableType machine) {
        boolean sourced = EventSourced.class.isAssignableFrom(machine.toClass());
        ResolvableType declared = machine.as(sourced ? EventSourced.class : StateMachine.class);
        return ClientTypes.of(client, declared.getGeneric(1), declared.getGeneric(sourced ? 3 : 2));
    }

    /** With the type arguments that a bean's method declares. */
    ResolvableType typeOf(String bean) {
        String scoped = ScopedProxyUtils.getTargetBeanName(bean);
        if (beans.containsBeanDefinition(scoped)) return typeOf(scoped);
        ResolvableType declared =
                beans.containsBeanDefinition(bean)
                        ? beans.getMergedBeanDefinition(bean).getResolvableType()
                        : ResolvableType.NONE;
        if (FactoryBean.class.isAssignableFrom(declared.toClass())) {
            declared = declared.as(FactoryBean.class).getGeneric();
        }
        return declared.toClass() == Object.class
                ? ResolvableType.forClass(beans.getType(bean))
                : declared;
    }
}
