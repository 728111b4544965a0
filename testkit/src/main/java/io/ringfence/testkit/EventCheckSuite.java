package io.ringfence.testkit;

import io.ringfence.api.EventCodec;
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
        @SuppressWarnings("unchecked") // only its codecs differ
        var inGroup = (EventSourcedMachine<S, C, E, R>) types.inGroup(machine());
        for (int version : folder.versions(type, definition.version())) {
            Path path = folder.file(type, version);
            HistoryFile file = new HistoryFile(path, version, HistoryKind.COMMANDS_BEFORE_EVENTS);
            new History<>(inGroup, file, types).replay();
        }
        List<LogEntry> events = new ArrayList<>();
        leaders.decide(definition.empty(), commands.history(), events);
        events.replaceAll(each -> written(each, inGroup.events()));
        Path path = folder.file(type, "events");
        var replica = new EventMachine<>(definition, inGroup.events(), inGroup.snapshots());
        HistoryFile file = new HistoryFile(path, definition.version(), HistoryKind.EVENTS);
        new History<>(replica, file, types, replica::codec).check(events, folder.mayWrite());
    }

    /** Which fields the JSON leaves out depends on the defaults that a group has stored. */
    private LogEntry written(LogEntry entry, EventCodec<E> codec) {
        byte[] event = codec.encode(definition.events().decode(entry.command()));
        return new LogEntry(entry.seed(), entry.number(), entry.context(), event, entry.query());
    }

    private static void ofEvents(Runnable check) {
        try {
            check.run();
        } catch (Violation e) {
            throw e.ofEvents();
        }
    }
}
