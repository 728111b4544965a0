package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.GroupBackup;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseReply;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryReply;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.machines.TimestampCommand;
import io.ringfence.machines.TimestampReply;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restored group never reissues an index, token or timestamp that clients may hold. */
@Tag("ci")
class RestoredGroupTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir private Path root;

    /** The last values that a group issued. */
    private record Given(EntryId token, long timestamp) {}

    @Test
    @DisplayName(
            "backed up at entry 24, written to 64 and restored twice, no index, token or timestamp"
                    + " is reissued")
    void noIndexTokenOrTimestampIsReissued() throws Exception {
        Path file = root.resolve("saved");
        try (var old = start("old")) {
            writeTo(old, 24);
            save(old, file);
            writeTo(old, 64);
        }
        restore(file, "first");
        Given first;
        try (var group = start("first")) {
            assertNothingHeldIsMistaken(handle(group));
            first = give(group);
        }
        restore(file, "second");
        try (var group = start("second")) {
            Given second = give(group);
            assertThat(second.token()).isGreaterThan(first.token());
            assertThat(second.token().index()).isGreaterThan(first.token().index());
            assertThat(second.timestamp()).isGreaterThan(first.timestamp());
        }
    }

    private static void assertNothingHeldIsMistaken(GroupHandle<SuiteCommand, SuiteReply> group) {
        SuiteCommand get = new RegistryCommand.Get("k");
        assertThat(put(group, "other", "new").index().value()).isGreaterThan(64);
        assertThat(rejection(group.changes(get, Index.of(65), TIMEOUT)))
                .isInstanceOf(Rejection.ChangesGone.class);
        assertThat(rejection(group.query(get, Consistency.atLeast(64), TIMEOUT)))
                .isInstanceOf(Rejection.BadRequest.class);
        assertThat(done(group.query(get, Consistency.atLeast(24), TIMEOUT)).result())
                .isEqualTo(new RegistryReply.Value(Index.of(24), Payload.utf8("24")));
        for (int i = 25; i <= 64; i++) put(group, "k", "new");
        var ifLost = new RegistryCommand.Condition.IfVersion(Index.of(64));
        var put = new RegistryCommand.Put("k", Payload.utf8("mine"), ifLost);
        assertThat(done(group.submit(put, TIMEOUT)).result())
                .isInstanceOf(RegistryReply.ConditionFailed.class);
    }

    private ReplicaHost<SuiteCommand, SuiteReply> start(String directory) throws Exception {
        var group = Group.of("registry", Suite.machine()).withVoters("r1");
        return TestHosts.alone(group, root.resolve(directory), TestSettings.QUICK_CLUSTER).start();
    }

    private static GroupHandle<SuiteCommand, SuiteReply> handle(
            ReplicaHost<SuiteCommand, SuiteReply> host) {
        return host.group().toCompletableFuture().join();
    }

    private static <T> Outcome.Done<T> done(CompletionStage<Outcome<T>> asked) {
        Outcome<T> outcome = asked.toCompletableFuture().join();
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return (Outcome.Done<T>) outcome;
    }

    private static <T> Rejection rejection(CompletionStage<Outcome<T>> asked) {
        Outcome<T> outcome = asked.toCompletableFuture().join();
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        return ((Outcome.Rejected<T>) outcome).rejection();
    }

    private static EntryId put(
            GroupHandle<SuiteCommand, SuiteReply> group, String key, String value) {
        var put =
                new RegistryCommand.Put(
                        key, Payload.utf8(value), new RegistryCommand.Condition.None());
        return done(group.submit(put, TIMEOUT)).at();
    }

    /** Writes until the log ends at that index, with an entry that stores its own index. */
    private static void writeTo(ReplicaHost<SuiteCommand, SuiteReply> host, long index) {
        long next = put(handle(host), "k", "first").index().value() + 1;
        while (next <= index) {
            next = put(handle(host), "k", Long.toString(next)).index().value() + 1;
        }
    }

    private static void save(ReplicaHost<SuiteCommand, SuiteReply> host, Path file)
            throws Exception {
        GroupBackup backup = done(handle(host).backup(TIMEOUT)).result();
        try (OutputStream out = Files.newOutputStream(file)) {
            Optional<Payload> part = backup.next().toCompletableFuture().join();
            while (part.isPresent()) {
                out.write(part.get().toByteArray());
                part = backup.next().toCompletableFuture().join();
            }
        }
    }

    private void restore(Path file, String directory) {
        Terminal terminal = new Terminal();
        int code =
                terminal.run(
                        Map.of(),
                        "restore",
                        file.toString(),
                        "--replica",
                        "r1",
                        "--data-dir",
                        root.resolve(directory).toString());
        assertThat(code).as(terminal.err()).isZero();
    }

    private static Given give(ReplicaHost<SuiteCommand, SuiteReply> host) {
        var acquire = new LeaseCommand.Acquire("jobs", "me", 60_000);
        var granted = (LeaseReply.Granted) done(host.submit(acquire, TIMEOUT)).result();
        var taken =
                (TimestampReply.Taken)
                        done(host.submit(new TimestampCommand.Take(1), TIMEOUT)).result();
        return new Given(granted.token(), taken.first());
    }
}
