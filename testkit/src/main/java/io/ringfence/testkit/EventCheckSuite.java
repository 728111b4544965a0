package io.ringfence.testkit;

import io.ringfence.api.EventSourced;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The checks for a state machine whose log contains events. */
final class EventCheckSuite<S, C, E, R> implements CheckSuite<C> {
    private final EventSourced<S, C, E, R> definition;
    private final ClientLog<C> commands;
    private final Leaders<S, C, E, R> leaders;
    private final LogsCheck<S, E, String> logs;

    EventCheckSuite(EventSourcedSource<S, C, E, R> source, Generators<C> clients) {
        this.definition = source.machine();
        this.commands =
                new ClientLog<>(
                        clients, definition.codec(), definition.version(), definition.empty());
        this.leaders = new Leaders<>(source, clients);
        this.logs = new LogsCheck<>(leaders.replicas());
    }

    @Override
    public StateMachine<S, C, R> machine() {
        return new EventSourcedMachine<>(definition);
    }

    @Override
    public void check(long seed) {
        Scenario decided = leaders.decide(Scenario.of(seed, commands));
        ofEvents(() -> logs.check(decided));
    }

    @Override
    public Collection<E> events() {
        return leaders.events();
    }

    @Override
    public void checkJvms() {
        ofEvents(logs::checkJvms);
    }

    @Override
    public void checkHistory(HistoryFolder folder, HistoryTypes types) {
        Class<?> type = definition.getClass();
        for (int version : folder.versions(type, definition.version())) {
            Path path = folder.file(type, version);
            HistoryFile file = new HistoryFile(path, version, HistoryKind.COMMANDS_BEFORE_EVENTS);
            new History<>(new EventSourcedMachine<>(definition), file, types).replay();
        }
        List<LogEntry> events = new ArrayList<>();
        leaders.decide(definition.empty(), commands.history(), events);
        Path path = folder.file(type, "events");
        EventMachine<S, E> replica = new EventMachine<>(definition);
        HistoryFile file = new HistoryFile(path, definition.version(), HistoryKind.EVENTS);
        new History<>(replica, file, types, replica::codec).check(events, folder.mayWrite());
    }

    private static void ofEvents(Runnable check) {
        try {
            check.run();
        } catch (Violation e) {
            throw e.ofEvents();
        }
    }
}
