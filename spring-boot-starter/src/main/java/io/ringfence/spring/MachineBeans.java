package io.ringfence.spring;

import io.ringfence.Group;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaHost;
import io.ringfence.api.EventSourced;
import io.ringfence.api.StateMachine;
import java.util.List;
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

    Group<?, ?, ?> group(String name) {
        Object machine = beans.getBean(name);
        return machine instanceof EventSourced<?, ?, ?, ?> sourced
                ? Group.of(name, sourced)
                : Group.of(name, (StateMachine<?, ?, ?>) machine);
    }

    /**
     * Defines a {@link HostedGroup} with the types of each state machine, without creating a bean
     * yet.
     */
    void defineClients() {
        for (String name : names()) {
            RootBeanDefinition client = new RootBeanDefinition(HostedGroup.class);
            client.setTargetType(clientType(typeOf(name)));
            client.setDependsOn(RingfenceAutoConfiguration.HOST);
            client.setInstanceSupplier(() -> hosted(name));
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

    private static ResolvableType clientType(ResolvableType machine) {
        boolean sourced = EventSourced.class.isAssignableFrom(machine.toClass());
        ResolvableType declared = machine.as(sourced ? EventSourced.class : StateMachine.class);
        return ResolvableType.forClassWithGenerics(
                HostedGroup.class, declared.getGeneric(1), declared.getGeneric(sourced ? 3 : 2));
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
