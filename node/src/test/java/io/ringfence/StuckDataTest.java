package io.ringfence;

import static io.ringfence.StuckGroups.TIMEOUT;
import static io.ringfence.StuckGroups.done;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.StuckGroups.Bank;
import io.ringfence.StuckGroups.Name;
import io.ringfence.StuckGroups.Stock;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.internal.format.Feature;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Groups that are stuck on the build c9f8fa4d start with this build, and have their values. That
 * build wrote the data, by {@link StuckDataRecorder}.
 */
@Tag("ci")
class StuckDataTest {
    private static final Path DATA = Path.of("src/test/resources/released/stuck.sql.gz");

    @TempDir Path root;

    @Test
    void stuckGroupsStartAndKeepTheirValuesInTheNewFormat() throws Exception {
        Path directory = root.resolve("r1");
        StuckGroups.dump(directory).read(lines());
        try (var host = StuckGroups.start(directory)) {
            assertValues(host, "ann");
            for (var group : StuckGroups.GUEST_LISTS) {
                done(host.group(group).submit(new Name("bob"), TIMEOUT));
            }
            for (HostedGroup<?, ?> group : host.groups()) {
                assertThat(StuckGroups.status(group).versions().orElseThrow().format())
                        .isEqualTo(Feature.HIGHEST_FORMAT);
                StuckGroups.snapshot(host, group);
            }
        }
        try (var host = StuckGroups.start(directory)) {
            assertValues(host, "ann bob");
        }
    }

    private static void assertValues(ReplicaHost<?, ?> host, String guests) {
        SoftAssertions all = new SoftAssertions();
        var longKey = host.group(StuckGroups.LONG_KEY);
        assertReply(all, longKey, new Stock.Read("tea"), 5);
        assertReply(all, longKey, new Stock.Read(StuckGroups.LONG_NAME), 7);
        var halfKey = host.group(StuckGroups.HALF_KEY);
        assertReply(all, halfKey, new Stock.Read("tea"), 5);
        assertReply(all, halfKey, new Stock.Read(StuckGroups.HALF_EMOJI), 7);
        String sum = "1" + "0".repeat(1_999) + "1";
        assertReply(all, host.group(StuckGroups.BANK), new Bank.Deposit(BigDecimal.ZERO), sum);
        for (var group : StuckGroups.GUEST_LISTS) {
            assertReply(all, host.group(group), new Name(""), guests);
        }
        all.assertAll();
    }

    private static <C, R> void assertReply(
            SoftAssertions all, HostedGroup<C, R> group, C query, R reply) {
        var outcome = group.query(query, TIMEOUT).toCompletableFuture().join();
        Object answer = outcome instanceof Outcome.Done<R> done ? done.result() : outcome;
        all.assertThat(answer).as(group.name()).isEqualTo(reply);
    }

    private static List<String> lines() throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(DATA))) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }
}
