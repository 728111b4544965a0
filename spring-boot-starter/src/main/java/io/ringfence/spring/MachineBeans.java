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
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;

/** The beans that are state machines. The name of each is the name of its group. */
record MachineBeans(ConfigurableListableBeanFactory beans) {
    List<String> names() {
        return Stream.of(EventSourced.class, StateMachine.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .distinct()
                .sorted()
                .toList();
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
            RootBeanDefinition client = new RootBeanDefinition(type);
            client.setTargetType(clientType(type, typeOf(name)));
            client.setDependsOn(RingfenceAutoConfiguration.HOST);
            client.setInstanceSupplier(
                    () ->
                            isPartitioned(name)
                                    ? hosted(name).partitions().orElseThrow()
                                    : hosted(name));
            ((BeanDefinitionRegistry) beans).registerBeanDefinition(name + "Group", client);
        }
    }

    HostedGroup<?, ?> hosted(String name) {
        ReplicaHost<?, ?> host = beans.getBean(RingfenceAutoConfiguration.HOST, ReplicaHost.class);
        return host.groups().stream()
                .filter(group -> group.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static ResolvableType clientType(Class<?> client, ResolvableType machine) {
        boolean sourced = EventSourced.class.isAssignableFrom(machine.toClass());
        ResolvableType declared = machine.as(sourced ? EventSourced.class : StateMachine.class);
        return ResolvableType.forClassWithGenerics(
                client, declared.getGeneric(1), declared.getGeneric(sourced ? 3 : 2));
    }

    /** With the type arguments that a bean's method declares. */
    ResolvableType typeOf(String bean) {
        ResolvableType declared =
                beans.containsBeanDefinition(bean)
                        ? beans.getMergedBeanDefinition(bean).getResolvableType()
                        : ResolvableType.NONE;
        return declared.resolve() == null ? ResolvableType.forClass(beans.getType(bean)) : declared;
    }
}
