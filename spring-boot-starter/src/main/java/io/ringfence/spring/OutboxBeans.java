package io.ringfence.spring;

import io.ringfence.HostedGroup;
import io.ringfence.HostedPartitions;
import io.ringfence.Registration;
import io.ringfence.api.EventSourced;
import io.ringfence.internal.replica.table.TableDefinition;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.internal.PositionedTarget;
import io.ringfence.persistence.StartupException;
import io.ringfence.table.StateTable;
import java.util.ArrayList;
import java.util.List;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Delivers the outboxes whose handlers are beans, and writes the tables that are. The handlers run
 * only while all beans exist, so they may use any bean, also the client of their group.
 */
final class OutboxBeans implements SmartLifecycle {
    /** Starts before the web server, and stops after its graceful shutdown. */
    private static final int PHASE = DEFAULT_PHASE - 4_096;

    private static final boolean SPRING_JDBC =
            ClassUtils.isPresent(
                    "org.springframework.jdbc.datasource.DataSourceUtils",
                    OutboxBeans.class.getClassLoader());

    private final MachineBeans machines;
    private final List<Registration> registrations = new ArrayList<>();
    private volatile boolean running;

    OutboxBeans(MachineBeans machines) {
        this.machines = machines;
    }

    @Override
    public synchronized void start() {
        running = true;
        for (String bean : machines.beans().getBeanNamesForType(Outbox.class)) {
            Outbox<?, ?> outbox = machines.beans().getBean(bean, Outbox.class);
            registrations.add(deliver(groupOf(bean), inSpringTransactions(bean, outbox)));
        }
        EntityBeans entities = new EntityBeans(machines);
        for (String bean : machines.beans().getBeanNamesForType(EntityOutbox.class)) {
            registrations.add(entities.deliver(bean, outbox -> inSpringTransactions(bean, outbox)));
        }
        for (String bean : machines.beans().getBeanNamesForType(StateTable.class)) {
            registrations.add(entities.addTable(bean, table -> inSpringTransactions(bean, table)));
        }
    }

    /** Without a handler, none of the application's work takes part in the transaction. */
    private TableDefinition<?> inSpringTransactions(String bean, TableDefinition<?> table) {
        if (!SPRING_JDBC || table.handler().isEmpty()) return table;
        return table.in(SpringTransactions.of(machines.beans(), bean, table.database()));
    }

    @SuppressWarnings("unchecked") // groupOf has matched the types
    private <E, C, R> Registration deliver(String group, Outbox<E, C> handler) {
        EventSourced<?, C, E, R> machine =
                (EventSourced<?, C, E, R>) machines.beans().getBean(group);
        HostedGroup<C, R> hosted = (HostedGroup<C, R>) machines.hosted(group);
        return hosted.partitions()
                .map(all -> ((HostedPartitions<C, R>) all).deliver(machine, handler))
                .orElseGet(() -> hosted.deliver(machine, handler));
    }

    @SuppressWarnings("unchecked") // the result of "in" is the same kind of handler
    private <E, C> Outbox<E, C> inSpringTransactions(String bean, Outbox<E, C> outbox) {
        if (SPRING_JDBC
                && outbox instanceof Outbox.Batches<E, C> batches
                && batches.handler() instanceof PositionedTarget<?> target) {
            return Outbox.batches(
                    outbox.name(),
                    (Outbox.BatchHandler<E>)
                            target.in(
                                    database ->
                                            SpringTransactions.of(
                                                    machines.beans(), bean, database)));
        }
        return outbox;
    }

    /** The group whose events the handler takes. */
    private String groupOf(String handler) {
        ResolvableType event = machines.typeOf(handler).as(Outbox.class).getGeneric(0);
        List<String> fitting =
                machines.names().stream()
                        .filter(name -> machines.beans().isTypeMatch(name, EventSourced.class))
                        .filter(
                                name -> {
                                    Class<?> published =
                                            machines.typeOf(name)
                                                    .as(EventSourced.class)
                                                    .getGeneric(2)
                                                    .resolve();
                                    return published == null
                                            || event.toClass().isAssignableFrom(published);
                                })
                        .toList();
        if (fitting.size() == 1) return fitting.get(0);
        throw new StartupException(
                ("the outbox of the bean %s takes events of %s, which %s. Declare it as"
                     + " Outbox<EVENT, COMMAND> with the types of one state machine, or register it"
                     + " with HostedGroup.deliver. For entities, use EntityOutbox")
                        .formatted(
                                handler,
                                event.toClass().getName(),
                                fitting.isEmpty()
                                        ? "no state machine publishes"
                                        : "several state machines publish: " + fitting));
    }

    @Override
    public synchronized void stop() {
        registrations.forEach(Registration::close);
        registrations.clear();
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
