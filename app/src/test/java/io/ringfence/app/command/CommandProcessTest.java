package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.Main;
import io.ringfence.app.command.support.Exit;
import io.ringfence.app.command.support.Json;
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

    private CommandProcess in(String locale, String... jvmOptions) {
        return new CommandProcess(group(), directory, locale, List.of(jvmOptions));
    }

    @Test
    void nonAsciiKeysStayDistinctInTheCLocale() throws Exception {
        CommandProcess c = in("C");
        assertThat(c.run("put", "ключ", "а", "--timeout", "30s").exit()).isZero();
        assertThat(c.run("put", "слон", "б").exit()).isZero();
        assertThat(c.run("get", "ключ")).isEqualTo(new CommandProcess.Ended(0, "а"));

        assertThat(c.run("list", "кл").output()).contains("ключ").doesNotContain("слон");
    }

    /** The JVM cannot open such a file, however its name is passed. */
    @Test
    void aPathThatTheLocaleCannotEncodeIsRejected() throws Exception {
        CommandProcess c = in("C");
        for (String[] line : new String[][] {{"import", "ключ"}, {"backup", "ключ"}}) {
            CommandProcess.Ended ended = c.run(line);
            assertThat(ended.exit()).isEqualTo(Exit.USAGE);
            assertThat(ended.output()).contains("locale does not have: set LC_ALL=C.UTF-8");
        }
    }

    @Test
    void aValueMayComeFromStandardInput() throws Exception {
        CommandProcess c = in("C.UTF-8");
        Path value = directory.resolve("value");
        Files.writeString(value, "a\r\nb");
        assertThat(c.runIn("<" + value, "put", "input", "-", "--timeout", "30s").exit()).isZero();
        assertThat(run("get", "input")).isZero();
        assertThat(terminal.out()).isEqualTo("a\r\nb");
    }

    /** The output goes to a file on a full disk. */
    @ParameterizedTest
    @ValueSource(strings = {"export", "get kept", "txn -", "help get", "completion bash"})
    void aFailedWriteOfTheOutputIsAnError(String command) throws Exception {
        put("kept");
        CommandProcess c = in("C.UTF-8");
        Path get = directory.resolve("get.json");
        Files.writeString(get, "{\"then\":[{\"get\":\"kept\"}]}");
        CommandProcess.Ended ended = c.runIn("<" + get + " >/dev/full", command.split(" "));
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
        CommandProcess c = in("C.UTF-8");
        for (String command : List.of("export many/", "get --prefix many/")) {
            Process head = new ProcessBuilder("sh", "-c", "head -n 1 <" + pipe).start();
            assertThat(c.runIn(">" + pipe, command.split(" ")))
                    .isEqualTo(new CommandProcess.Ended(0, ""));
            assertThat(head.inputReader().readLine()).contains("many/0");
        }
    }

    @Test
    void completionIsAValidBashScript() throws Exception {
        CommandProcess c = in("C.UTF-8");
        Path script = directory.resolve("completion");
        assertThat(c.runIn(">" + script, "completion", "bash").exit()).isZero();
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
    void digitsAreTheSameInEveryLocale() throws Exception {
        CommandProcess egypt = in("C.UTF-8", "-Duser.language=ar", "-Duser.country=EG");
        CommandProcess.Ended ended =
                egypt.run(
                        "bench", "write", "--seconds", "1", "--outstanding", "1", "--keys", "1000");
        assertThat(ended.output()).contains("1,000").doesNotContainPattern("[\\u0660-\\u0669]");
        assertThat(ended.exit()).isZero();
    }

    @Test
    void anInterruptedBenchDeletesItsKeys() throws Exception {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        String classes = System.getProperty("java.class.path");
        ProcessBuilder builder =
                new ProcessBuilder(java.toString(), "-cp", classes, Main.class.getName());
        builder.command().addAll(1, CommandProcess.QUICK_START);
        builder.command().addAll(List.of("bench", "write", "--seconds", "100", "--keys", "50"));
        builder.environment().putAll(Terminal.environment(group().port()));
        Process bench = builder.redirectErrorStream(true).start();
        try (BufferedReader lines = bench.inputReader()) {
            assertThat(lines.readLine()).contains("ops/s");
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

    /** With the launcher's JVM options, the command notices the closed pipe without a write. */
    @Test
    void anIdleWatchExitsWhenItsOutputIsClosed() throws Exception {
        CommandProcess c = in("C.UTF-8", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");
        assertThat(run("put", "once/1", "b", "--json")).isZero();
        String index = Json.read(terminal.out()).required("index").asText();
        CommandProcess.Ended ended = behindHead(c, "watch", "once/", "--from", index);
        assertThat(ended.output().lines()).singleElement().asString().contains("once/1");
    }

    private static CommandProcess.Ended behindHead(CommandProcess c, String... args) {
        try {
            return c.runIn("| head -n 1", args);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void put(String key) {
        assertThat(new Terminal().run(group().port(), "put", key, "b")).isZero();
    }
}
