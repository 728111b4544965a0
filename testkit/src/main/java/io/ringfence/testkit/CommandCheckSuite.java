package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.StateMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The checks for a state machine whose log contains commands. */
final class CommandCheckSuite<S, C, R> implements CheckSuite<C> {
    private final StateMachine<S, C, R> machine;
    private final ClientLog<C> commands;
    private final LogsCheck<S, C, R> logs;

    /** The state before each entry, if the generator uses it. */
    private final Map<LogEntry, S> states = new HashMap<>();

    CommandCheckSuite(MachineSource<S, C, R> source, Generators<C> clients) {
        this.machine = source.machine();
        this.commands =
                new ClientLog<>(clients, machine.codec(), machine.version(), machine.empty());
        this.logs =
                new LogsCheck<>(
                        new Subject<>(
                                source,
                                at -> clients.command(states.get(at), at.seed(), at.number())));
    }

    /** Generates each command again, for the state that it is applied to. */
    private S regenerate(S before, List<LogEntry> entries, List<LogEntry> replacements) {
        MachineReplica<S, C, R> replica = new MachineReplica<>(machine, before);
        for (LogEntry each : entries) {
            LogEntry entry =
                    commands.entry(replica.state(), each.seed(), each.number(), each.context());
            states.put(entry, replica.state());
            replacements.add(entry);
            C command = machine.codec().decodeCommand(entry.command().clone());
            new Call(machine.codec(), entry, command)
                    .applyCommand(() -> machine.apply(replica.state(), entry.context(), command))
                    .map(Applied::state)
                    .ifPresent(replica::setState);
        }
        return replica.state();
    }

    private List<LogEntry> history() {
        if (!commands.clients().usesState()) return commands.history();
        List<LogEntry> entries = new ArrayList<>();
        regenerate(machine.empty(), commands.history(), entries);
        return entries;
    }

    @Override
    public StateMachine<S, C, R> machine() {
        return machine;
    }

    @Override
    public void check(long seed) {
        Scenario scenario = Scenario.of(seed, commands);
        logs.check(
                commands.clients().usesState()
                        ? scenario.rewritten(machine::empty, this::regenerate)
                        : scenario);
    }

    @Override
    public void checkJvms() {
        logs.checkJvms();
    }

    @Override
    public void checkHistory(HistoryFolder folder, HistoryTypes types) {
        Class<?> type = machine.getClass();
        int newest = machine.version();
        for (int version : folder.versions(type, newest)) {
            if (version == newest) continue;
            Path path = folder.file(type, version);
            HistoryFile file =
                    new HistoryFile(path, version, HistoryKind.COMMANDS_OF_EARLIER_VERSIONS);
            new History<>(types.inGroup(machine), file, types).replay();
        }
        Path path = folder.file(type, newest);
        new History<>(
                        types.inGroup(machine),
                        new HistoryFile(path, newest, HistoryKind.COMMANDS),
                        types)
                .check(history(), folder.mayWrite());
    }
}
