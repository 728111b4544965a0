package io.ringfence.testkit;

import io.ringfence.api.StateMachine;
import java.nio.file.Path;

/** The checks for a state machine whose log contains commands. */
final class CommandCheckSuite<S, C, R> implements CheckSuite<C> {
    private final StateMachine<S, C, R> machine;
    private final ClientLog<C> commands;
    private final LogsCheck<S, C, R> logs;

    CommandCheckSuite(MachineSource<S, C, R> source, Generators<C> clients) {
        this.machine = source.machine();
        this.commands = new ClientLog<>(clients, machine.codec(), machine.version());
        this.logs =
                new LogsCheck<>(
                        new Subject<>(source, at -> clients.command(at.seed(), at.number())));
    }

    @Override
    public StateMachine<S, C, R> machine() {
        return machine;
    }

    @Override
    public void check(long seed) {
        logs.check(Scenario.of(seed, commands));
    }

    @Override
    public void checkJvms() {
        logs.checkJvms();
    }

    @Override
    public void checkHistory(HistoryFolder folder) {
        Class<?> type = machine.getClass();
        int newest = machine.version();
        for (int version : folder.versions(type, newest)) {
            if (version == newest) continue;
            Path path = folder.file(type, version);
            HistoryFile file =
                    new HistoryFile(path, version, HistoryKind.COMMANDS_OF_EARLIER_VERSIONS);
            new History<>(machine, file).replay();
        }
        Path path = folder.file(type, newest);
        new History<>(machine, new HistoryFile(path, newest, HistoryKind.COMMANDS))
                .check(commands.history(), folder.mayWrite());
    }
}
