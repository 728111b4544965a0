package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ProcessesOf;
import io.ringfence.multijvm.harness.Terminal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The programs that a page starts, each at a terminal with a name. */
final class Terminals {
    private final Path root;
    private final Map<String, Terminal> terminals = new TreeMap<>();
    private final Map<String, String> processes = new TreeMap<>();

    /**
     * @param root of the page's project
     */
    Terminals(Path root) {
        this.root = root;
    }

    /**
     * Starts all, and then waits until each says its process.
     *
     * @param commands by the names of their terminals
     */
    void start(Map<String, String> commands) {
        commands.forEach((name, command) -> terminals.put(name, Terminal.run(command, root, name)));
        commands.keySet().forEach(this::awaitStarted);
    }

    private void awaitStarted(String name) {
        String[] words = terminals.get(name).answer().split(" ");
        assertThat(words[0]).isEqualTo("process");
        processes.put(name, words[1]);
    }

    /** Ends that one in order, as Ctrl-C does, and starts another program in its place. */
    void replace(String name, String command) {
        terminals.get(name).end();
        start(Map.of(name, command));
    }

    /** Lines {@code r1> what is typed}, each followed by its answer. */
    void talk(List<String> dialogue) {
        for (int i = 0; i < dialogue.size(); i += 2) {
            String[] typed = dialogue.get(i).split("> ");
            Terminal terminal = terminals.get(typed[0]);
            terminal.type(typed[1]);
            assertThat(terminal.answer()).as(dialogue.get(i)).isEqualTo(dialogue.get(i + 1));
        }
    }

    /** Runs a command that names a {@code PROCESS}: that of this terminal. */
    void kill(String command, String name) {
        String kill = command.replace("PROCESS", processes.get(name));
        assertThat(Terminal.run(kill, root, "kill").exitCode()).isZero();
    }

    /** Ends all, and the databases of those replicas. */
    void endAll(List<String> replicas) {
        killAll();
        for (String replica : replicas) {
            Path data = root.toAbsolutePath().resolve("data").resolve(replica);
            ProcessesOf.database(data).kill();
        }
    }

    /** Kills the programs alone. */
    void killAll() {
        terminals.values().forEach(Terminal::kill);
    }
}
