package io.ringfence.app.internal.support;

import static io.ringfence.app.internal.support.Table.number;
import static io.ringfence.app.internal.support.Table.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.internal.admin.StatusCommand;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class TableTest {
    @Test
    void textIsLeftAlignedAndNumbersRightAligned() {
        Table table = new Table(text("KEY"), number("BYTES"));
        table.row("a", 1);
        table.row("long-key", 12345678);
        assertThat(table.lines())
                .containsExactly("KEY          BYTES", "a                1", "long-key  12345678");
    }

    @Test
    void longTextIsTruncatedToFit100Columns() {
        Table table = new Table(text("KEY"), number("VERSION"), text("NOTE"));
        table.row("k".repeat(300), 123456789012L, "n".repeat(20));
        assertThat(table.lines()).allMatch(line -> line.length() <= 100);
        assertThat(table.lines().get(1)).contains("k… 123456789012 " + "n".repeat(20));
    }

    @Test
    void controlCharactersAreNotPrinted() {
        Table table = new Table(text("KEY"));
        table.row("a\u001b[2J\nb");
        assertThat(table.lines().get(1)).isEqualTo("a?[2J?b");
    }

    @Test
    void theWidestStatusFitsOnALine() throws IOException {
        String replica =
                """
                {"replica": "r1", "node": "akka://ringfence@192.168.100.100:25520",
                 "role": "quarantined", "term": 1234, "vote": "r3-000000000000",
                 "commitIndex": 12345678,
                 "last": {"epoch": 1234, "index": 12345678}, "appliedIndex": 12345000,
                 "snapshot": {"epoch": 1233, "index": 12000000}, "digest": "0123456789abcdef",
                 "serving": {"state": "not-serving", "reason": "no quorum"}, "reachable": true}
                """;
        var lines = StatusCommand.lines(Json.read("{\"replicas\": [" + replica + "]}"));
        assertThat(lines).hasSize(3).allMatch(line -> line.length() <= 100);
        assertThat(lines.get(1)).contains("1234/12345678", " 678 ");
        assertThat(lines.get(2)).isEqualTo("r1: no quorum");
    }

    @Test
    void aStatusShowsLagAndUnreachableReplicas() throws IOException {
        String cluster =
                """
                {"replicas": [
                 {"replica": "r1", "node": "akka://ringfence@127.0.0.1:1", "role": "leader",
                  "term": 2, "vote": "r1-a", "last": {"epoch": 2, "index": 9}, "commitIndex": 9,
                  "appliedIndex": 9, "snapshot": {"epoch": 0, "index": 0}, "reachable": true,
                  "serving": {"state": "serving", "epoch": 2, "reason": null}, "ageMillis": 0},
                 {"replica": "r2", "node": "akka://ringfence@127.0.0.1:2", "role": "follower",
                  "term": 2, "vote": null, "last": {"epoch": 2, "index": 5}, "commitIndex": 4,
                  "appliedIndex": 4, "snapshot": {"epoch": 0, "index": 0}, "reachable": false,
                  "serving": {"state": "serving", "epoch": 2}, "ageMillis": 12345}]}
                """;
        assertThat(StatusCommand.lines(Json.read(cluster)))
                .containsExactly(
                        "REPLICA NODE        ROLE     EPOCH VOTE LAST COMMIT APPLIED SNAPSHOT LAG"
                                + " DIGEST SERVING",
                        "r1      127.0.0.1:1 leader       2 r1-a  2/9      9       9      0/0   0"
                                + " -      epoch 2",
                        "r2      127.0.0.1:2 follower     2 -     2/5      4       4      0/0   5"
                                + " -      seen 12s ago");
    }

    @Test
    void anUnreachableLeaderIsShownAsFormerLeader() throws IOException {
        String cluster =
                """
                {"replicas": [
                 {"replica": "r1", "role": "leader", "term": 2, "reachable": false,
                  "ageMillis": 9000},
                 {"replica": "r2", "role": "leader", "term": 2, "reachable": true},
                 {"replica": "r3", "role": "leader", "term": 3, "reachable": true}]}
                """;
        assertThat(StatusCommand.lines(Json.read(cluster)))
                .satisfiesExactly(
                        titles -> assertThat(titles).contains("ROLE"),
                        killed -> assertThat(killed).contains("was leader", "seen 9s ago"),
                        paused -> assertThat(paused).contains("was leader"),
                        now -> assertThat(now).contains("leader").doesNotContain("was"));
    }

    @Test
    void aReplicaWithoutAStatusIsNotSaidToHaveNeverRun() throws IOException {
        String cluster =
                "{\"replicas\": [{\"replica\": \"r1\", \"reachable\": false, \"ageMillis\": -1}]}";

        assertThat(StatusCommand.lines(Json.read(cluster)).get(1)).endsWith(" unreachable");
    }
}
