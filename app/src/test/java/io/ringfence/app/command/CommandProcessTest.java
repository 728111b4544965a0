package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.internal.support.Exit;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands as shells and scripts call them, in various locales and pipelines. */
@Timeout(240)
@EnabledOnOs(OS.LINUX)
@Tag("ci")
class CommandProcessTest extends ServedCommands {
    @TempDir private Path directory;

    private CommandProcess in(String locale) {
        return new CommandProcess(group(), directory, locale);
    }

    /** The value comes from standard input. */
    @Test
    void nonAsciiKeysStayDistinctAndArePrintedInTheCLocale() throws Exception {
        Path value = Files.writeString(directory.resolve("value"), "а\r\nb");
        assertThat(in("C.UTF-8").runIn("<" + value, "put", "ru/ключ", "-").exit()).isZero();
        put("слон");
        assertThat(run("get", "ru/ключ")).isZero();
        assertThat(terminal.out()).isEqualTo("а\r\nb");
        assertThat(in("C").run("get", "--prefix", "ru/"))
                .isEqualTo(new CommandProcess.Ended(0, "ru/ключ\nа\r\nb\n"));
    }

    /** Without the script {@code ringfence}, which chooses a UTF-8 locale. */
    @Test
    void anArgumentThatTheLocaleCannotDecodeIsRejected() throws Exception {
        CommandProcess.Ended ended = in("C").run("put", "ключ", "a");
        assertThat(ended.exit()).isEqualTo(Exit.USAGE);
        assertThat(ended.output())
                .contains("argument 2", "locale does not have: set LC_ALL=C.UTF-8");
    }

    /** The output goes to a file on a full disk. picocli writes the help by a writer of its own. */
    @ParameterizedTest
    @ValueSource(strings = {"get kept", "help get"})
    void aFailedWriteOfTheOutputIsAnError(String command) throws Exception {
        put("kept");
        CommandProcess.Ended ended = in("C.UTF-8").runIn(">/dev/full", command.split(" "));
        assertThat(ended.output())
                .isEqualTo(
                        "ringfence: the output could not be written completely: is its disk"
                                + " full?\n");
        assertThat(ended.exit()).isEqualTo(Exit.UNKNOWN);
    }

    /** A pipe holds 64 KiB. */
    @Test
    void aClosedPipeIsNotAnError() throws Exception {
        for (int i = 0; i < 70; i++) {
            String value = "x".repeat(999);
            assertThat(terminal.run(group().port(), "put", "many/" + i, value)).isZero();
        }
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        Process head = new ProcessBuilder("sh", "-c", "head -n 1 <" + pipe).start();
        assertThat(in("C.UTF-8").runIn(">" + pipe, "export", "many/"))
                .isEqualTo(new CommandProcess.Ended(0, ""));
        assertThat(head.inputReader().readLine()).contains("many/0");
    }

    @Test
    void completionIsAValidBashScript() throws Exception {
        assertThat(run("completion", "bash")).isZero();
        Path script = Files.writeString(directory.resolve("completion"), terminal.out());
        String ask =
                "source "
                        + script
                        + "; compopt() { :; }; COMP_WORDS=(ringfence lease acq); COMP_CWORD=2;"
                        + " _complete_ringfence; echo ${COMPREPLY[@]}";
        Process bash = new ProcessBuilder("bash", "-c", ask).redirectErrorStream(true).start();
        String said = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(said.strip()).isEqualTo("acquire");
    }

    @Test
    void aBenchPrintsAsciiDigitsInEveryLocaleAndDeletesItsKeysWhenInterrupted() throws Exception {
        List<String> egypt = List.of("-Duser.language=ar", "-Duser.country=EG");
        String line = "bench mixed --seconds 100 --outstanding 2 --keys 1000";
        ProcessBuilder builder = CommandProcess.java(egypt, line.split(" "));
        builder.environment().putAll(Terminal.environment(group().port()));
        Process bench = builder.start();
        try (BufferedReader lines = bench.inputReader(StandardCharsets.UTF_8)) {
            String shown = lines.readLine();
            assertThat(shown).contains(" of 1,000 keys written");
            while (shown.contains("keys written")) shown = lines.readLine();
            assertThat(shown).contains("ops/s").doesNotContainPattern("[\\u0660-\\u0669]");
            assertThat(run("list", "bench/")).isZero();
            assertThat(terminal.out()).contains("bench/");
            bench.destroy();
            assertThat(bench.waitFor(60, TimeUnit.SECONDS)).isTrue();
        }
        run("get", "bench/", "--prefix");
        assertThat(terminal.out() + terminal.err()).isEmpty();
    }

    /** The first write to the closed pipe ends the command. */
    @Test
    void aWatchExitsWhenItsOutputIsClosed() throws Exception {
        CommandProcess c = in("C.UTF-8");
        CompletableFuture<CommandProcess.Ended> watch =
                CompletableFuture.supplyAsync(() -> behindHead(c, "watch", "jobs/"));
        group().eventually(
                        () -> {
                            put("jobs/1");
                            assertThat(watch).isDone();
                        });
        assertThat(watch.join().output().lines()).singleElement().asString().contains("jobs/1");
        assertThat(behindHead(c, "status", "--watch").output()).contains("REPLICA");
    }

    private static CommandProcess.Ended behindHead(CommandProcess c, String... args) {
        try {
            return c.runIn("| head -n 1", args);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void put(String key) {
        assertThat(new Terminal().run(group().port(), "put", key, "b")).isZero();
    }
}
