package io.ringfence.app.command.mistakes;

import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.CommandProcess;
import io.ringfence.app.command.Terminal;
import io.ringfence.app.internal.support.Exit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Types commands, checks that their refusals name a mistake, and follows their advice. */
final class Operator {
    private static final String TEMPLATES = "ringfence.embedded-postgres.template-directory";
    private static final int ATTEMPTS = 10;

    private final Scenario scenario;
    private final Site site;
    private final Random random;
    private final List<String> transcript = new ArrayList<>();

    record Output(int exit, String text) {
        boolean isOk() {
            return exit == Exit.OK;
        }
    }

    Operator(Scenario scenario, Site site, Random random) {
        this.random = random;
        this.scenario = scenario;
        this.site = site;
    }

    void note(String what) {
        String line = "%tT %s".formatted(System.currentTimeMillis(), what);
        transcript.add(line);
        if (Boolean.getBoolean("mistakes.print")) System.out.println(line);
    }

    String transcript() {
        return String.join("\n", transcript);
    }

    Output run(Line line) {
        Terminal terminal = new Terminal();
        int exit = terminal.run(Map.of(), line.toArray());
        Output output = new Output(exit, (terminal.err() + terminal.out()).strip());
        note("$ " + line + "\n" + output.text().indent(4) + "    exit " + exit);
        return output;
    }

    /** Runs a command that only reads, and that is repeated too often for the transcript. */
    String look(Line line) {
        Terminal terminal = new Terminal();
        terminal.run(Map.of(), line.toArray());
        return terminal.err() + terminal.out();
    }

    void succeed(Line line) {
        assertThat(run(line).exit()).as("the exit code of the last command").isEqualTo(Exit.OK);
    }

    /** Runs a command that may be refused because of a mistake. */
    Output attempt(Line line) {
        Output output = run(line);
        if (!output.isOk()) requireCause(output.text());
        return output;
    }

    void requireRefused(Line line) {
        assertThat(attempt(line).isOk()).as("the success of the last command").isFalse();
    }

    /** The advice to empty a replica names what is in the way, whichever mistake has left it. */
    void requireCause(String refusal) {
        boolean named =
                new Advice(refusal).emptyReplica().isPresent()
                        || scenario.mistakes().stream().anyMatch(each -> each.explains(refusal));
        if (named && !refusal.contains("\tat ")) return;
        throw new AssertionError("this refusal names none of the mistakes: " + refusal);
    }

    /** Follows the advice of each refusal, until the command succeeds or no advice is left. */
    Output insist(Node node, Line line) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Output output = attempt(line.on(node));
            if (output.isOk() || !follow(node, new Advice(output.text()))) return output;
        }
        throw new AssertionError("the advice does not lead to an end");
    }

    /** Returns false if the refusal has no advice for a stopped node. */
    private boolean follow(Node node, Advice advice) {
        Optional<Line> emptying = advice.emptyReplica();
        boolean moves = advice.wantsNewDirectory() || advice.wantsNewDatabase();
        if (emptying.isPresent() && (!moves || random.nextBoolean())) {
            succeed(emptying.get().on(node));
            return true;
        }
        if (advice.wantsNewDirectory()) site.newDirectory(node);
        if (advice.wantsNewDatabase()) site.newDatabase(node);
        return moves;
    }

    /**
     * Runs the command in a process, and kills that some time after it has begun its work.
     *
     * @param begun takes the output so far
     */
    void kill(Line line, Predicate<String> begun, Duration after) {
        List<String> options = List.of("-D" + TEMPLATES + "=" + System.getProperty(TEMPLATES, ""));
        Path file = site.newPath("output");
        try {
            Process process =
                    CommandProcess.java(options, line.toArray())
                            .redirectOutput(file.toFile())
                            .start();
            try {
                long end = System.nanoTime() + TIMEOUT.multipliedBy(2).toNanos();
                while (!process.waitFor(5, TimeUnit.MILLISECONDS)
                        && !begun.test(Files.readString(file))) {
                    assertThat(end - System.nanoTime()).as("the time for %s", line).isPositive();
                }
                process.waitFor(after.toMillis(), TimeUnit.MILLISECONDS);
            } finally {
                process.destroyForcibly().waitFor();
            }
            note("$ " + line + "\n" + Files.readString(file).indent(4) + "    killed");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
