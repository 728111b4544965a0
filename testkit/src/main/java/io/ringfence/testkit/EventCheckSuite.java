package io.ringfence.testkit;

import io.ringfence.api.EventSourced;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The checks for a state machine whose log contains events. */
final class EventCheckSuite<S, C, E, R> implements CheckSuite<C> {
    private final EventSourced<S, C, E, R> rules;
    private final ClientLog<C> commands;
    private final Leaders<S, C, E, R> leaders;
    private final LogsCheck<S, E, String> logs;

    EventCheckSuite(EventSourcedSource<S, C, E, R> source, Generators<C> clients) {
        this.rules = source.machine();
        this.commands = new ClientLog<>(clients, rules.codec(), rules.version());
        this.leaders = new Leaders<>(source, clients);
        this.logs = new LogsCheck<>(leaders.replicas());
    }

    @Override
    public StateMachine<S, C, R> machine() {
        return new EventSourcedMachine<>(rules);
    }

    @Override
    public void check(long seed) {
        Scenario decided = leaders.decide(Scenario.of(seed, commands));
        ofEvents(() -> logs.check(decided));
    }

    @Override
    public void checkJvms() {
        ofEvents(logs::checkJvms);
    }

    @Override
    public void checkHistory(HistoryFolder folder) {
        Class<?> type = rules.getClass();
        for (int version : folder.versions(type, rules.version())) {
            Path path = folder.file(type, version);
            HistoryFile file = new HistoryFile(path, version, HistoryKind.COMMANDS_BEFORE_EVENTS);
            new History<>(new EventSourcedMachine<>(rules), file).replay();
        }
        List<LogEntry> events = new ArrayList<>();
        leaders.decide(rules.empty(), commands.history(), events);
        Path path = folder.file(type, "events");
        EventMachine<S, E> replica = new EventMachine<>(rules);
        HistoryFile file = new HistoryFile(path, rules.version(), HistoryKind.EVENTS);
        new History<>(replica, file, replica::codec).check(events, folder.mayWrite());
    }

    private static void ofEvents(Runnable check) {
        try {
            check.run();
        } catch (Violation e) {
            throw e.ofEvents();
        }
    }
}
