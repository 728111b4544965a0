package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client commands against a serving group. */
class ClientCommandsTest extends ServedCommands {
    private JsonNode json() throws IOException {
        return Json.read(terminal.out());
    }

    @Test
    void anAddressMayEndInASlash() {
        String url = "http://127.0.0.1:" + group().port() + "/";
        assertThat(run("list", "--url", url)).as(terminal.err()).isZero();
    }

    @Test
    void membersAreShownAndChanged() {
        assertThat(run("members")).isZero();
        assertThat(terminal.out()).startsWith("voters: r1\n");
        assertThat(run("member", "add", "r8", "r9")).as(terminal.err()).isZero();
        String changed = terminal.out();
        assertThat(changed).contains("learners: r8, r9\n", "last changed by entry ");
        assertThat(run("member", "add", "r7", "--if", "0/0")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("the members were changed since");
        String at = changed.substring(changed.lastIndexOf(' ') + 1).strip();
        assertThat(run("member", "remove", "r8", "r9", "--if", at)).as(terminal.err()).isZero();
        assertThat(terminal.out()).doesNotContain("learners");
        assertThat(run("member", "replace", "r6", "--with", "r7")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("r6 is not a voter; voters are r1");
    }

    @Test
    void aLearnerThatNeverRespondsIsNamed() {
        assertThat(run("member", "promote", "r44")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("there is no replica r44, only r1: correct the name");
        assertThat(run("member", "add", "r44")).as(terminal.err()).isZero();
        assertThat(run("member", "promote", "r44", "--timeout", "500ms")).isEqualTo(Exit.UNKNOWN);
        Terminal waiting = new Terminal();
        String[] promote = {"member", "promote", "r44", "--timeout", "60s"};
        var promoted = CompletableFuture.supplyAsync(() -> waiting.run(group().port(), promote));
        group().eventually(
                        () ->
                                assertThat(waiting.err())
                                        .contains("no response from r44, only from r1\n"));
        assertThat(run("member", "remove", "r44")).as(terminal.err()).isZero();
        assertThat(promoted.join()).isNotZero();
    }

    /** An argument that starts with an at sign is not expanded, even if that file exists. */
    @Test
    void argumentsAreNotExpanded() {
        String file = "@" + Path.of("pom.xml").toAbsolutePath();
        for (String value :
                List.of("@oncall", file, "@@x", "${user.dir}", "$${x}", "'q'", "\"q\"")) {
            assertThat(run("put", "owner", value)).isZero();
            assertThat(run("get", "owner")).isZero();
            assertThat(terminal.out()).isEqualTo(value);
            assertThat(run("put", value, "x")).isZero();
            assertThat(run("get", value)).isZero();
            assertThat(terminal.out()).isEqualTo("x");
        }
    }

    @Test
    void getReturnsWhatPutStored() throws IOException {
        assertThat(run("put", "a/b c", "é", "--json")).isZero();
        JsonNode stored = json();
        assertThat(stored.path("key").asText()).isEqualTo("a/b c");
        assertThat(run("get", "a/b c")).isZero();
        assertThat(terminal.out()).isEqualTo("é");
        assertThat(run("get", "a/b c", "--json")).isZero();
        JsonNode got = json();
        assertThat(got.path("value").asText()).isEqualTo("é");
        assertThat(got.path("version")).isEqualTo(stored.path("version"));
        assertThat(terminal.err()).isEmpty();
    }

    @Test
    @DisplayName("C6 get reports the age of the state that it reads")
    void getCanReadTheLocalReplica() throws IOException {
        run("put", "old", "x", "--json");
        String index = json().path("index").asText();
        assertThat(run("get", "old", "--consistency", "at-least", "--index", index, "--json"))
                .isZero();
        assertThat(json().path("ageMillis").asLong(-1)).isNotNegative();
        assertThat(run("get", "old", "--consistency", "local")).isZero();
        assertThat(terminal.out()).isEqualTo("x");
        assertThat(run("get", "old", "--consistency", "at-least")).isEqualTo(2);
        assertThat(terminal.err()).contains("needs the index of an entry");
        assertThat(run("get", "old", "--consistency", "stale")).isEqualTo(2);
        assertThat(terminal.err())
                .isEqualTo(
                        "ringfence: unknown consistency 'stale'; use linearizable, lease, local or"
                                + " at-least\n");
    }

    @Test
    void aConditionThatFailsIsExitCode1() throws IOException {
        run("put", "c", "1", "--json");
        String version = json().path("version").asText();
        assertThat(run("put", "c", "2", "--if-version", "1")).isEqualTo(1);
        assertThat(terminal.err()).isEqualTo("ringfence: the key has version " + version + "\n");
        assertThat(run("put", "c", "2", "--if-absent")).isEqualTo(1);
        assertThat(run("put", "c", "2", "--if-version", version)).isZero();
        assertThat(terminal.out()).startsWith("stored c, version ");
        assertThat(run("delete", "c", "--if-version", version)).isEqualTo(1);
    }

    @Test
    void aMissingKeyIsExitCode1() {
        assertThat(run("get", "nothing")).isEqualTo(1);
        assertThat(terminal.err()).isEqualTo("ringfence: there is no such key\n");
        assertThat(run("delete", "nothing")).isEqualTo(1);
        assertThat(terminal.out()).isEmpty();
    }

    @Test
    void aBadKeyOrValueIsExitCode1() {
        assertThat(run("put", "k".repeat(513), "v")).isEqualTo(1);
        assertThat(terminal.err()).contains("a key has 1 to 512 bytes of UTF-8, but was 513");
        assertThat(run("put", "k", "v".repeat(1001))).isEqualTo(1);
        assertThat(terminal.err()).contains("a value has at most 1000 bytes");
    }

    @Test
    void getAndDeleteWorkOnAPrefix(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("value");
        Files.write(file, new byte[] {0, (byte) 0xff, '\r', '\n'});
        assertThat(run("put", "p/0", "--file", file.toString())).as(terminal.err()).isZero();
        for (int i = 10; i < 65; i++) run("put", "p/" + i, "v" + i);
        run("put", "q", "stays");
        terminal.out();
        assertThat(run("get", "--prefix", "p/1")).isZero();
        assertThat(terminal.out()).startsWith("p/10\nv10\np/11\nv11\n").endsWith("p/19\nv19\n");
        assertThat(run("get", "p/0", "--prefix", "--json")).isZero();
        assertThat(json().path("valueBase64").binaryValue()).isEqualTo(Files.readAllBytes(file));
        assertThat(run("delete", "p/", "--prefix")).as(terminal.err()).isZero();
        assertThat(terminal.out()).isEqualTo("deleted 56 keys\n");
        assertThat(run("get", "p/", "--prefix")).isZero();
        assertThat(terminal.out()).isEmpty();
        assertThat(run("del", "q")).isZero();
        assertThat(run("delete", "", "--prefix")).isEqualTo(2);
        assertThat(terminal.err()).contains("an empty prefix would remove every key");
    }

    @Test
    void aGroupThatServesIsHealthy() throws IOException {
        assertThat(run("health")).isZero();
        assertThat(terminal.out()).contains(" is healthy, in epoch ");
        assertThat(run("health", "--json")).isZero();
        assertThat(json().path("ready").asBoolean()).isTrue();
    }

    @Test
    void aListingShowsHowToContinue() {
        run("put", "l/1", "x");
        run("put", "l/2", "yy");
        terminal.out();
        assertThat(run("list", "l/")).isZero();
        assertThat(terminal.out().lines())
                .hasSize(3)
                .element(2)
                .asString()
                .startsWith("l/2")
                .endsWith("2");
        assertThat(run("list", "l/", "--limit", "1")).isZero();
        assertThat(terminal.err()).isEqualTo("there are more: --after 'l/1'\n");
        terminal.out();
        assertThat(run("list", "l/", "--after", "l/1")).isZero();
        assertThat(terminal.out()).doesNotContain("l/1").contains("l/2");
    }

    @Test
    void aStatusIsATable() throws IOException {
        assertThat(run("status")).isZero();
        assertThat(terminal.out().lines())
                .hasSize(4)
                .element(1)
                .asString()
                .contains("r1", "leader", "epoch");
        assertThat(terminal.out()).containsPattern("time: .*Z, agreed .*Z; clocks: r1 \\+0.000 s");
        assertThat(run("status", "--json")).isZero();
        assertThat(json().path("replicas")).hasSize(1);
    }

    /** Runs a bench of one second beside others, each of which has keys of its own. */
    private CompletableFuture<Terminal> bench(String words) {
        String line = "bench " + words + " --seconds 1 --outstanding 4 --keys 10";
        return CompletableFuture.supplyAsync(
                () -> {
                    Terminal own = new Terminal();
                    assertThat(own.run(group().port(), line.split(" "))).as(own.err()).isZero();
                    return own;
                },
                work -> new Thread(work).start());
    }

    @Test
    void aBenchCountsWhatWasDoneAndDeletesItsKeys() throws IOException {
        var write = bench("write --json");
        var read = bench("read --json");
        var mixed = bench("mixed --reads 75 --json");
        assertThat(bench("mixed").join().out())
                .contains("GETS AND PUTS OF 100 BYTES", "get latency p99", "put latency");
        for (Terminal each : List.of(write.join(), read.join())) {
            JsonNode measured = Json.read(each.out());
            assertThat(measured.path("done").asLong()).isPositive();
            assertThat(measured.path("rejected").asLong()).isZero();
            assertThat(measured.path("unknown").asLong()).isZero();
            assertThat(measured.path("latencyMicros").path("p99").asLong()).isPositive();
            assertThat(each.err()).contains("ops/s");
        }
        assertThat(read.join().err()).contains("10 of 10 keys written");
        JsonNode both = Json.read(mixed.join().out());
        long gets = both.path("gets").path("done").asLong();
        long puts = both.path("puts").path("done").asLong();
        assertThat(both.path("done").asLong()).isEqualTo(gets + puts).isPositive();
        // Every fourth request is a put; the last few may be of either kind.
        assertThat(gets).isCloseTo(3 * puts, Offset.offset(4L));
        assertThat(run("get", "bench/", "--prefix")).isZero();
        assertThat(terminal.out()).isEmpty();
    }

    @Test
    void snapshotPrintsItsEntry() throws IOException {
        assertThat(run("snapshot", "--json")).isZero();
        long first = json().path("index").asLong();
        assertThat(run("snapshot")).isZero();
        assertThat(terminal.out()).matches("snapshot at epoch \\d+, index " + (first + 1) + "\n");
    }

    @Test
    @DisplayName("F16 new-epoch prints the leader and its epoch")
    void newEpochPrintsTheLeader() throws IOException {
        assertThat(run("new-epoch", "--json")).isZero();
        JsonNode promoted = json();
        long first = promoted.path("epoch").asLong();
        assertThat(promoted.path("leader").asText()).isEqualTo("r1");
        assertThat(run("new-epoch")).isZero();
        assertThat(terminal.out()).isEqualTo("r1 leads in epoch " + (first + 1) + "\n");
    }

    @Test
    void aStepDownOfTheOnlyReplicaIsRejectedWithAReason() {
        assertThat(run("step-down")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("no other replica can lead");
    }

    @Test
    void aTransferNamesItsTarget() {
        assertThat(run("transfer", "--to", "r1")).isZero();
        assertThat(terminal.out()).matches("r1 leads in epoch \\d+\n");
        assertThat(run("transfer", "--to", "r9")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("r9 is not a voter; voters are r1");
        assertThat(run("transfer")).isEqualTo(Exit.USAGE);
    }
}
