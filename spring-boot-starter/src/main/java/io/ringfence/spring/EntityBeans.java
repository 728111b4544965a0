package io.ringfence.spring;

import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.Registration;
import io.ringfence.api.internal.Internals;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.internal.replica.delivery.EntityOutboxes;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.table.TableDefinition;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Outbox;
import io.ringfence.persistence.StartupException;
import io.ringfence.table.StateTable;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;

/** The beans that are kinds of entity. They share one group, so each can send to all others. */
record EntityBeans(MachineBeans machines) {
    /** The data is stored under this name. */
    static final String GROUP = "entities";

    private List<String> names() {
        return machines.singletons(Entity.class).toList();
    }

    /** Empty without such beans. */
    Optional<Group<?, ?, ?>> group(int partitions) {
        if (names().isEmpty()) return Optional.empty();
        // A table may need a client, so it cannot be created yet to ask whether it has a history.
        boolean hasTables = machines.singletons(StateTable.class).findAny().isPresent();
        EntityMachine machine = hasTables ? machine().expectingHistory() : machine();
        return Optional.of(Group.of(GROUP, machine).withPartitions(partitions));
    }

    private EntityMachine machine() {
        return EntityMachine.of(names().stream().map(this::kind).toList());
    }

    private Entity<?, ?, ?, ?> kind(String bean) {
        return machines.beans().getBean(bean, Entity.class);
    }

    /** Defines an {@link EntityClient} for each kind, and the group for operations. */
    void defineClients() {
        if (names().isEmpty()) return;
        if (machines.names().contains(GROUP)) {
            throw new StartupException(
                    "the beans of Entity form the group "
                            + GROUP
                            + ", so no state machine can have that name");
        }
        for (String name : names()) {
            machines.define(name + "Entities", clientType(name), () -> client(kind(name)));
        }
        machines.define(
                GROUP + "Group",
                ResolvableType.forClassWithGenerics(
                        HostedPartitions.class, Object.class, EntityReply.class),
                this::partitions);
    }

    private ResolvableType clientType(String bean) {
        ResolvableType[] types = machines.typeOf(bean).as(Entity.class).getGenerics();
        if (types.length == 0 || Stream.of(types).anyMatch(type -> type.resolve() == null)) {
            throw new StartupException(
                    "declare the bean "
                            + bean
                            + " with its own class, so that its EntityClient has its types");
        }
        return ClientTypes.of(EntityClient.class, types[0], types[1], types[3]);
    }

    @SuppressWarnings("unchecked") // getClass drops the type arguments
    private <S, C, E, R> EntityClient<S, C, R> client(Entity<S, C, E, R> kind) {
        return machines.host().entities((Class<? extends Entity<S, C, E, R>>) kind.getClass());
    }

    @SuppressWarnings("unchecked") // each group of entities has these types
    private HostedPartitions<Object, EntityReply> partitions() {
        return (HostedPartitions<Object, EntityReply>)
                machines.hosted(GROUP).partitions().orElseThrow();
    }

    /** Registers the {@link EntityOutbox} of that bean, after {@code adapter} has wrapped it. */
    Registration deliver(String bean, UnaryOperator<Outbox<EntityEvent, Object>> adapter) {
        EntityOutbox<?> handler = machines.beans().getBean(bean, EntityOutbox.class);
        return register(
                bean,
                "an EntityOutbox",
                () -> {
                    EntityMachine machine = machine();
                    return partitions()
                            .deliver(machine, adapter.apply(EntityOutboxes.of(handler, machine)));
                });
    }

    /** Registers the {@link StateTable} of that bean, after {@code adapter} has wrapped it. */
    Registration addTable(String bean, UnaryOperator<TableDefinition<?>> adapter) {
        StateTable<?> table = machines.beans().getBean(bean, StateTable.class);
        return register(
                bean,
                "a StateTable",
                () -> Internals.of(partitions()).addTable(adapter.apply(Internals.of(table))));
    }

    private Registration register(String bean, String type, Supplier<Registration> registering) {
        if (names().isEmpty()) {
            throw new StartupException(
                    "the bean "
                            + bean
                            + " is "
                            + type
                            + ", but no bean is an Entity: add its kind");
        }
        try {
            return registering.get();
        } catch (IllegalArgumentException e) {
            throw new StartupException(
                    "the bean " + bean + " cannot be used: " + e.getMessage(), e);
        }
    }
}
