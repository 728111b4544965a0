package io.ringfence.app.internal.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.CommandProcess;
import io.ringfence.app.command.ServedCommands;
import io.ringfence.app.command.Terminal;
import io.ringfence.app.internal.support.Exit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** {@code lock} with real programs, against a group that serves. Tests that wait overlap. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class LockCommandTest extends ServedCommands {
    @TempDir private Path directory;

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    /** Waits until a program has written a line to the file, and returns that line. */
    private String written(String name) throws IOException {
        Path file = directory.resolve(name);
        group().eventually(() -> assertThat(file).exists().isNotEmptyFile());
        return Files.readString(file).strip();
    }

    private void assertFree(String lease) {
        assertThat(run("lease", "get", lease)).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).endsWith("ringfence: nobody holds " + lease + "\n");
    }

    @Test
    void aCommandHasTheTokenAndItsExitCodeIsPassedOn() throws IOException {
        String script = "echo $RINGFENCE_LOCK_TOKEN >" + file("token") + "; exit 7";
        assertThat(run("lock", "once", "--", "sh", "-c", script)).as(terminal.err()).isEqualTo(7);
        assertThat(written("token")).matches("\\d+/\\d+");
        assertFree("once");
    }

    @Test
    void theCommandsOptionsArePassedThrough() throws IOException {
        String script = "echo $0 $1 >" + file("args");
        String[] line = {"lock", "own", "--", "sh", "-c", script, "--config", "nowhere"};
        assertThat(run(line)).as(terminal.err()).isZero();
        assertThat(written("args")).isEqualTo("--config nowhere");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void lockWaitsForAHeldLease() {
        assertThat(run("lease", "acquire", "busy", "--holder", "another", "--ttl", "10m")).isZero();
        assertThat(run("lock", "busy", "--wait", "0s", "--", "true")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).startsWith("ringfence: busy is held by another for another ");
        Terminal waiting = new Terminal();
        var locked =
                CompletableFuture.supplyAsync(
                        () -> waiting.run(group().port(), "lock", "busy", "--", "true"));
        group().eventually(
                        () ->
                                assertThat(waiting.err())
                                        .startsWith(
                                                "waiting: busy is held by another for another "));
        // The lease expires.
        assertThat(run("lease", "acquire", "busy", "--holder", "another", "--ttl", "1s")).isZero();
        assertThat(locked.join()).as(waiting.err()).isZero();
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void theCommandAndItsOrphansAreTerminatedWhenTheLeaseIsLost() throws IOException {
        String script =
                "echo $RINGFENCE_LOCK_TOKEN >" + file("token") + "; " + orphan() + "exec sleep 100";
        var locked =
                CompletableFuture.supplyAsync(
                        () -> run("lock", "lost", "--ttl", "6s", "--", "sh", "-c", script));
        String pid = written("orphan");
        String[] release = {"lease", "release", "lost", "--token", written("token")};
        assertThat(new Terminal().run(group().port(), release)).isZero();
        assertThat(locked.join()).isEqualTo(Exit.UNKNOWN);
        assertThat(terminal.err()).contains("the lease lost was lost", "nobody holds lost");
        assertThat(nextHolderFinds("lost", pid)).isFalse();
    }

    @Test
    void aMissingCommandReleasesTheLease() {
        assertThat(run("lock", "none", "--", "no-such-program")).isEqualTo(127);
        assertThat(terminal.err()).contains("no-such-program");
        assertFree("none");
    }

    /** Starts {@code lock} in its own process, so that it can receive signals. */
    private ProcessBuilder lock(String... words) {
        ProcessBuilder builder = CommandProcess.java(List.of(), "lock");
        builder.command().addAll(List.of(words));
        builder.environment().putAll(Terminal.environment(group().port()));
        return builder;
    }

    /** Waits until the lease is held, and has been renewed. */
    private void awaitRenewal(String lease) {
        AtomicLong last = new AtomicLong(Long.MAX_VALUE);
        group().eventually(
                        () -> {
                            long now = expiresInMillis(lease);
                            assertThat(now).isGreaterThan(last.getAndSet(now));
                        });
    }

    private long expiresInMillis(String lease) {
        Terminal terminal = new Terminal();
        assertThat(terminal.run(group().port(), "lease", "get", lease)).as(terminal.err()).isZero();
        return Long.parseLong(terminal.out().replaceAll("(?s).* (\\d+) ms\\s*", "$1"));
    }

    /** Whether a process of the first holder was still running when the next one got the lease. */
    private boolean nextHolderFinds(String lease, String pids) {
        // The command line of a zombie is empty.
        String script =
                "cd /proc; for p in " + pids + "; do grep -qs . $p/cmdline && exit 0; done; exit 1";
        int code = run("lock", lease, "--", "sh", "-c", script);
        assertThat(code).as(terminal.err()).isBetween(0, 1);
        return code == 0;
    }

    /** The sleep is an orphan: no process of the command is its parent. */
    private String orphan() {
        return "sh -c 'sleep 99 & echo $! >" + file("orphan") + "; exit'; ";
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void sigtermStopsTheCommandAndItsOrphansAndThenReleasesTheLease() throws Exception {
        String script = orphan() + "sleep 100 & echo $! >" + file("pid") + "; wait";
        Process lock = lock("stopped", "--ttl", "1m", "--", "sh", "-c", script).start();
        String pid = written("pid");
        lock.destroy();
        assertThat(nextHolderFinds("stopped", pid + " " + written("orphan"))).isFalse();
        assertThat(lock.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(lock.exitValue()).isEqualTo(143);
    }

    @Test
    @Tag("ci")
    @Execution(ExecutionMode.CONCURRENT)
    void aCleanUpThatHangsIsKilledBeforeTheLeaseIsReleased() throws Exception {
        String cleanUp = "sleep 99 & echo $! >" + file("pid") + "; wait; wait";
        String script =
                "trap '" + cleanUp + "' TERM; sleep 88 & echo x >" + file("ready") + "; wait";
        Process lock = lock("hanging", "--ttl", "1m", "--", "sh", "-c", script).start();
        written("ready");
        lock.destroy();
        String pid = written("pid");
        assertThat(nextHolderFinds("hanging", pid)).isFalse();
        assertThat(lock.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    @Tag("ci")
    @Execution(ExecutionMode.CONCURRENT)
    void lockWaitsForBackgroundProcesses() throws IOException {
        String work =
                "until [ -e " + file("go") + " ]; do sleep 0.1; done; echo done >" + file("x");
        String script = "(" + work + ") & echo $! >" + file("pid") + "; exit 6";
        var locked =
                CompletableFuture.supplyAsync(
                        () -> run("lock", "background", "--", "sh", "-c", script));
        written("pid");
        awaitRenewal("background");
        Files.createFile(Path.of(file("go")));
        assertThat(locked.join()).isEqualTo(6);
        assertThat(terminal.err()).startsWith("waiting: the command left ");
        assertThat(written("x")).isEqualTo("done");
    }

    /** Such as an agent that keeps keys, or a server that the command restarted. */
    @Test
    void aDaemonOutlivesTheLease() throws IOException {
        String script = "setsid sleep 99 & echo $! >" + file("pid");
        assertThat(run("lock", "daemon", "--", "sh", "-c", script)).isZero();
        assertThat(nextHolderFinds("daemon", written("pid"))).isTrue();
        assertThat(ProcessHandle.of(Long.parseLong(written("pid"))).orElseThrow().destroy())
                .isTrue();
    }

    /** A terminal sends Ctrl-C to both {@code lock} and the command. */
    @Test
    @Tag("ci")
    @Execution(ExecutionMode.CONCURRENT)
    void aCommandThatCleansUpAfterCtrlCIsWaitedFor() throws Exception {
        String script =
                "trap 'echo x >%s; until [ -e %s ]; do sleep 0.1; done; echo y >%s; exit 5' INT;"
                        + " sleep 88 & echo z >%s; wait";
        Path file = directory.resolve("command.sh");
        Files.writeString(
                file, script.formatted(file("begun"), file("go"), file("done"), file("ready")));
        ProcessBuilder lock = lock("typed", "--", "sh", file.toString());
        // The tests may run in the background, where SIGINT is ignored.
        String line = "exec env --default-signal=INT '" + String.join("' '", lock.command()) + "'";
        lock.command("script", "-q", "-e", "-c", line, "/dev/null");
        Process terminal = lock.start();
        written("ready");
        terminal.getOutputStream().write(3);
        terminal.getOutputStream().flush();
        written("begun");
        awaitRenewal("typed");
        Files.createFile(Path.of(file("go")));
        assertThat(terminal.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(terminal.exitValue()).isEqualTo(5);
        assertThat(written("done")).isEqualTo("y");
        assertFree("typed");
    }

    @Test
    void aShortTtlAndAMissingCommandAreUsageErrors() {
        assertThat(run("lock", "x", "--ttl", "900ms", "--", "true")).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("--ttl has to be 1s at least, but was 900ms");
        assertThat(run("lock", "x")).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("Missing required parameter", "COMMAND");
    }
}
