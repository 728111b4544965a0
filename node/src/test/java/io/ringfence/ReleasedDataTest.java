package io.ringfence;

import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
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
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A data directory that the release wrote opens completely: its journal, Akka's snapshot, the
 * snapshot chunks, and the state of each state machine. {@code -Drewrite} regenerates the data, as
 * for a release.
 */
class ReleasedDataTest {
    private static final Path DATA = Path.of("src/test/resources/released/data.sql");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String GROUP = "registry";
    private static final ReplicaId REPLICA = ReplicaId.of("r1");
    private static final String EXPECTED = "-- expected ";

    /** Enough for two snapshots, with the log compacted up to the first. */
    private static final int WRITES = 50;

    private static final int KEYS = 20;
    private static final String LEASE = "writer";
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    @TempDir Path root;

    @Test
    void theDataOfTheReleaseOpens() throws Exception {
        if (System.getProperty("rewrite") != null) Files.write(DATA, record());
        List<String> lines = Files.readAllLines(DATA);
        assertThat(lines)
                .anyMatch(line -> line.startsWith("INSERT INTO event_journal"))
                .anyMatch(line -> line.startsWith("INSERT INTO snapshot"))
                .anyMatch(line -> line.startsWith("INSERT INTO ringfence_chunk "));
        String[] expected = lines.get(0).substring(EXPECTED.length()).split(" ");
        dump("released").read(lines.subList(1, lines.size()));
        // The lease lasts a day, so the node runs at the time of the recording.
        long offsetMillis = Long.parseLong(expected[2]) / 1_000 - System.currentTimeMillis();
        try (var suite = start("released", offsetMillis)) {
            for (int i = 0; i < KEYS; i++) assertThat(value(suite, i)).isEqualTo(valueOf(i));
            assertThat(done(suite.query(new RegistryCommand.Get("gone"), TIMEOUT)))
                    .isInstanceOf(RegistryReply.NotFound.class);
            EntryId token = EntryId.of(Long.parseLong(expected[0]), Long.parseLong(expected[1]));
            assertThat(done(suite.submit(new LeaseCommand.Check(LEASE, token), TIMEOUT)))
                    .isInstanceOf(LeaseReply.Granted.class);
            assertThat(timestamp(suite)).isGreaterThan(Long.parseLong(expected[2]));
            assertThat(put(suite, "more", "is written").version().value())
                    .isGreaterThan(Long.parseLong(expected[3]));
        }
    }

    private List<String> record() throws Exception {
        String expected;
        try (var suite = start("recorded", 0)) {
            put(suite, "gone", "soon");
            done(suite.submit(delete("gone"), TIMEOUT));
            var acquire = new LeaseCommand.Acquire(LEASE, "holder", DAY_MILLIS);
            EntryId token = ((LeaseReply.Granted) done(suite.submit(acquire, TIMEOUT))).token();
            long timestamp = timestamp(suite);
            long last = 0;
            for (int i = 0; i < WRITES; i++) {
                last = put(suite, "key/" + i % KEYS, valueOf(i % KEYS)).version().value();
            }
            expected = token.epoch() + " " + token.index() + " " + timestamp + " " + last;
        }
        List<String> lines = dump("recorded").write();
        lines.add(0, EXPECTED + expected);
        return lines;
    }

    private static RegistryCommand delete(String key) {
        return new RegistryCommand.Delete(key, RegistryCommand.Condition.NONE);
    }

    private static String valueOf(int key) {
        return "value of " + key;
    }

    private static RegistryReply.Stored put(
            ReplicaHost<SuiteCommand, SuiteReply> suite, String key, String value) {
        var put = new RegistryCommand.Put(key, Payload.utf8(value), RegistryCommand.Condition.NONE);
        return (RegistryReply.Stored) done(suite.submit(put, TIMEOUT));
    }

    private static String value(ReplicaHost<SuiteCommand, SuiteReply> suite, int key) {
        SuiteReply reply = done(suite.query(new RegistryCommand.Get("key/" + key), TIMEOUT));
        return ((RegistryReply.Value) reply).bytes().utf8();
    }

    private static long timestamp(ReplicaHost<SuiteCommand, SuiteReply> suite) {
        SuiteReply reply = done(suite.submit(new TimestampCommand.Take(1), TIMEOUT));
        return ((TimestampReply.Taken) reply).first();
    }

    private ReplicaHost<SuiteCommand, SuiteReply> start(String directory, long offsetMillis)
            throws Exception {
        return ReplicaHost.start(
                Group.of(GROUP, Suite.machine()).withVoters(REPLICA.name()),
                root.resolve(directory),
                settings()
                        .withValue(
                                "ringfence.clock-offset",
                                ConfigValueFactory.fromAnyRef(offsetMillis)));
    }

    private DirectoryDump dump(String directory) {
        Config config = RingfenceConfig.load(settings());
        return new DirectoryDump(root.resolve(directory), GROUP, REPLICA, config);
    }

    private static Config settings() {
        int port = TestPorts.free();
        return ConfigFactory.parseString(
                        """
                        ringfence {
                          replica = r1
                          snapshots { every-entries = 20, fingerprint-every-entries = 10 }
                          snapshots { tail-entries = 2, tail-size = 100 }
                        }
                        akka.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
                        akka.cluster.seed-nodes = ["akka://ringfence@127.0.0.1:%d"]
                        """
                                .formatted(port, port))
                .withFallback(TestSettings.QUICK_CLUSTER);
    }
}
