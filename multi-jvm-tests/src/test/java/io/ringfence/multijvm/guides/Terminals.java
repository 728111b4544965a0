package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.Terminal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The processes that a page starts, each in a named terminal. */
final class Terminals {
    private final Path root;
    private final Map<String, Terminal> terminals = new TreeMap<>();
    private final Map<String, String> processes = new TreeMap<>();

    /**
     * @param root the directory of the page's project
     */
    Terminals(Path root) {
        this.root = root;
    }

    /**
     * Starts all commands, and waits until each prints its process id.
     *
     * @param commands by terminal name
     */
    void start(Map<String, String> commands) {
        commands.forEach((name, command) -> terminals.put(name, Terminal.run(command, root, name)));
        commands.keySet().forEach(this::awaitStarted);
    }

    private void awaitStarted(String name) {
        String[] words = terminals.get(name).nextLine().split(" ");
        assertThat(words[0]).isEqualTo("process");
        processes.put(name, words[1]);
    }

    /** Stops the terminal's process gracefully, as Ctrl-C does, and starts another command. */
    void replace(String name, String command) {
        terminals.get(name).end();
        start(Map.of(name, command));
    }

    /** Plays lines like {@code r1> input}, each followed by the expected output. */
    void talk(List<String> dialogue) {
        for (int i = 0; i < dialogue.size(); i += 2) {
            assertThat(answer(dialogue.get(i))).as(dialogue.get(i)).isEqualTo(dialogue.get(i + 1));
        }
    }

    /** Plays a line like {@code r1> input}, and returns the output. */
    String answer(String line) {
        String[] typed = line.split("> ");
        Terminal terminal = terminals.get(typed[0]);
        terminal.type(typed[1]);
        return terminal.nextLine();
    }

    /** Runs a command in which {@code PROCESS} stands for the terminal's process id. */
    void kill(String command, String name) {
        String kill = command.replace("PROCESS", processes.get(name));
        assertThat(Terminal.run(kill, root, "kill").exitCode()).isZero();
    }

    /** Stops all processes, and the databases of those replicas. */
    void endAll(List<String> replicas) {
        killAll();
        for (String replica : replicas) {
            Path data = root.toAbsolutePath().resolve("data").resolve(replica);
            ProcessSet.database(data).kill();
        }
    }

    /** Kills the processes, but not their databases. */
    void killAll() {
        terminals.values().forEach(Terminal::kill);
    }
}
