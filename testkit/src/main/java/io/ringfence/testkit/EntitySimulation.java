package io.ringfence.testkit;

import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Kind;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.store.EntityMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Runs the seeds of an {@link EntityCheck}. */
record EntitySimulation(
        EntityMachine machine, Generators<Object> clients, Predicate<EntityRun> invariant) {
    /** The commands, including the messages, and the events of one seed. */
    record Reached(List<Object> commands, List<EntityEvent> events) {}

    Reached check(long seed, Coverage coverage) {
        List<Object> commands = new ArrayList<>();
        List<EntityEvent> events =
                new MessagesCheck<>(
                                machine,
                                clients,
                                (run, some) -> new EntityRun(machine, run),
                                this::holds,
                                commands::add)
                        .check(seed).stream().filter(EntityEvent::hasEvent).toList();
        commands.forEach(coverage::command);
        events.forEach(each -> coverage.event(machine.kinds().ofId(each.id()).event(each.event())));
        Generators<Object> seen =
                new Generators<>(
                        random -> commands.get(random.nextInt(commands.size())), Optional.empty());
        Watchdog.DEFAULT.run(new VariedCheck<>(new EventSourcedMachine<>(machine), seen, seed));
        return new Reached(commands, events);
    }

    /** Throws in place of returning false, so that the failure shows the states. */
    private boolean holds(PartitionedRun<EntityMap, Object, EntityEvent, EntityReply> run) {
        EntityRun all = new EntityRun(machine, run);
        if (invariant.test(all)) return true;
        StringBuilder text = new StringBuilder("it is false for");
        for (Kind<?, ?, ?, ?> kind : machine.kinds().all()) {
            text.append("\n    " + kind.name() + ": " + Result.text(all.states(kind)));
        }
        throw new AssertionError(text);
    }
}
