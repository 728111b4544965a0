package io.ringfence.app.internal.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.command.ServedCommands;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code lease} and {@code timestamp} against a group that serves. */
class LeaseCommandsTest extends ServedCommands {
    private JsonNode json() throws IOException {
        return Json.read(terminal.out());
    }

    /** Acquires a lease, which must succeed, and returns the printed token. */
    private String acquire(String name, String holder, String... more) {
        String[] args = new String[5 + more.length];
        System.arraycopy(
                new String[] {"lease", "acquire", name, "--holder", holder}, 0, args, 0, 5);
        System.arraycopy(more, 0, args, 5, more.length);
        assertThat(run(args)).as(terminal.err()).isZero();
        String line = terminal.out();
        Matcher matcher =
                Pattern.compile("(.*), token (\\d+/\\d+), expires in (\\d+) ms\n").matcher(line);
        assertThat(matcher.matches()).as(line).isTrue();
        assertThat(matcher.group(1)).isEqualTo(name);
        return matcher.group(2);
    }

    @Test
    void aLeaseIsAcquiredRenewedCheckedAndReleased() {
        String token = acquire("a/b c", "h", "--ttl", "1m");
        assertThat(run("lease", "renew", "a/b c", "--token", token, "--ttl", "2m")).isZero();
        assertThat(terminal.out()).isEqualTo("a/b c, token " + token + ", expires in 120000 ms\n");
        assertThat(run("lease", "check", "a/b c", "--token", token)).isZero();
        assertThat(terminal.out()).startsWith("a/b c, token " + token + ", expires in 1");
        assertThat(run("lease", "release", "a/b c", "--token", token)).isZero();
        assertThat(terminal.out()).isEqualTo("a/b c, token " + token + ", released\n");
        assertThat(run("lease", "check", "a/b c", "--token", token)).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err())
                .isEqualTo("ringfence: this token is no longer valid: nobody holds a/b c\n");
    }

    @Test
    void listAndGetShowHeldLeases() throws IOException {
        String first = acquire("shown/1", "a", "--ttl", "1m");
        String second = acquire("shown/2", "b\u001b[2J", "--ttl", "1m");
        assertThat(run("lease", "list", "shown/")).isZero();
        assertThat(terminal.out().lines().toList())
                .satisfiesExactly(
                        title -> assertThat(title).startsWith("NAME").endsWith("TIME LEFT"),
                        line -> assertThat(line).matches("shown/1 +a +" + first + " +\\d+\\.\\d s"),
                        line -> assertThat(line).contains("b?[2J", second));
        assertThat(run("lease", "list", "shown/", "--limit", "1")).isZero();
        assertThat(terminal.err()).isEqualTo("there are more: --after 'shown/1'\n");
        terminal.out();
        assertThat(run("lease", "get", "shown/1")).isZero();
        assertThat(terminal.out())
                .startsWith("shown/1, held by a, token " + first + ", expires in ");
        assertThat(run("lease", "get", "shown/1", "--json")).isZero();
        assertThat(json().path("holder").asText()).isEqualTo("a");
        assertThat(run("lease", "get", "shown")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).isEqualTo("ringfence: nobody holds shown\n");
    }

    @Test
    void controlCharactersInNamesAreNotPrinted() {
        acquire("moves", "b\u001b[2J\u202E", "--ttl", "1m");
        assertThat(run("lease", "acquire", "moves", "--holder", "c")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).startsWith("ringfence: moves is held by b?[2J? for another ");
    }

    @Test
    void acquiringAHeldLeaseIsRejectedWithItsHolder() {
        acquire("jobs", "first");
        assertThat(run("lease", "acquire", "jobs", "--holder", "second")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).startsWith("ringfence: jobs is held by first for another ");
        assertThat(terminal.out()).isEmpty();
    }

    @Test
    void aKeyIsPutUnderALease() {
        String token = acquire("owner", "h", "--ttl", "1m");
        assertThat(run("put", "member/1", "here", "--lease", "owner", "--token", token))
                .as(terminal.err())
                .isZero();
        terminal.out();
        assertThat(run("get", "member/1")).isZero();
        assertThat(terminal.out()).contains("here");
        assertThat(run("lease", "release", "owner", "--token", token)).isZero();
        assertThat(run("get", "member/1")).isEqualTo(Exit.REJECTED);
        assertThat(run("put", "member/1", "late", "--lease", "owner", "--token", token))
                .isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("this token is no longer valid: nobody holds owner");
        assertThat(run("put", "member/1", "x", "--lease", "owner")).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("--token");
    }

    @Test
    void jsonOutputIsTheNodesResponse() throws IOException {
        assertThat(run("lease", "acquire", "j", "--holder", "h", "--ttl", "9s", "--json")).isZero();
        JsonNode granted = json();
        assertThat(granted.path("expiresInMillis").asLong()).isEqualTo(9_000);
        assertThat(granted.path("token").path("index").asLong()).isPositive();
        assertThat(run("timestamp", "--count", "5", "--json")).isZero();
        JsonNode taken = json();
        assertThat(taken.path("count").asInt()).isEqualTo(5);
        assertThat(run("timestamp")).isZero();
        assertThat(Long.parseLong(terminal.out().strip()))
                .isGreaterThanOrEqualTo(taken.path("first").asLong() + 5);
    }

    @Test
    void usageErrorsAreReportedBeforeAnyRequest() {
        assertThat(run("lease", "check", "x", "--token", "3")).isEqualTo(Exit.USAGE);
        assertThat(terminal.err())
                .contains("'3' is not a token: an epoch and an index, such as 3/17");
        assertThat(run("lease", "acquire", "x")).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("--holder");
        assertThat(run("lease", "acquire", "x", "--holder", "h", "--ttl", "soon"))
                .isEqualTo(Exit.USAGE);
        assertThat(run("timestamp", "--count", "many")).isEqualTo(Exit.USAGE);
    }

    @Test
    void valuesOutOfRangeAreUsageErrors() {
        assertThat(run("lease", "acquire", "x", "--holder", "h", "--ttl", "2d"))
                .isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("--ttl must be from 1ms to 1d, but was 2d");
        assertThat(run("timestamp", "--count", "0")).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("--count must be from 1 to 1000000, but was 0");
        assertThat(run("lease", "list", "--limit", "1001")).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("--limit must be from 1 to 1000, but was 1001");
    }

    @Test
    void aDurationNeedsAUnit() {
        assertThat(run("lease", "acquire", "unit", "--holder", "h", "--ttl", "30"))
                .isEqualTo(Exit.USAGE);
        assertThat(terminal.err())
                .isEqualTo("ringfence: '30' is a time without a unit: write 30s or 30ms\n");
        assertThat(run("lease", "get", "unit")).isEqualTo(Exit.REJECTED);
        assertThat(run("get", "k", "--timeout", "5")).isEqualTo(Exit.USAGE);
        for (String ttl : new String[] {"30s", "1.5 minutes", "1500ms", "2m", "1h"}) {
            acquire("unit", "h", "--ttl", ttl);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lease", "lease acquire", "lease check", "timestamp"})
    void everyCommandHasHelp(String command) {
        assertThat(run((command + " --help").split(" "))).isZero();
        assertThat(terminal.out()).startsWith("Usage: ringfence " + command);
    }
}
