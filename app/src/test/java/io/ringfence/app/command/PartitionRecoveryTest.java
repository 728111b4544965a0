package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Ledger;
import io.ringfence.LedgerHosts;
import io.ringfence.api.internal.Internals;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.http.OperatorHttp;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.partition.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two of four nodes lose their disks, and with them the table and two of four partitions. The
 * commands of the manual recover the group.
 */
@Tag("ci")
@Order(2)
class PartitionRecoveryTest {
    private static final List<String> NODES = List.of("r1", "r2", "r3", "r4");
    private static final Path MANUAL = Path.of("../docs/operate/backup-and-recovery.md");

    @TempDir Path root;

    private final Terminal terminal = new Terminal();
    private final Map<String, OperatorHttp> servers = new TreeMap<>();
    private final Queue<String> documented = new ArrayDeque<>();
    private LedgerHosts hosts;
    private List<String> lost;

    /** The survivor that ran to the end. */
    private String current;

    /** The survivor that was down during the last transfer. */
    private String behind;

    /** It keeps its majority. */
    private int sender;

    /** Its last replica is on {@link #behind}. */
    private int receiver;

    /** Its last replica is on {@link #current}. */
    private int bystander;

    @AfterEach
    void stopAll() {
        servers.values().forEach(OperatorHttp::close);
        hosts.close();
    }

    @Test
    void theGroupIsRecoveredAndBackedUpOnceItsGapIsAccepted() throws Exception {
        hosts = new LedgerHosts(root, 4, NODES.toArray(String[]::new));
        for (String node : NODES) start(node);
        assignRoles();
        readTheManual();
        transfer();
        hosts.awaitArrived(current, 1);
        awaitHealthy();
        assertOnline(Exit.OK, "backup", root.resolve("before").toString());
        loseOneMessageAndTwoDisks();

        dryRun();
        restoreAPartitionWithoutSurvivor();
        assertThat(runDocumented(Exit.OK)).contains(behind + " is prepared");
        assertThat(runDocumented(Exit.OK)).contains(current + " is prepared");
        recover(Exit.OK, current, "--yes");

        for (String node : List.of(current, behind, lost.get(0))) start(node);
        assertOnline(Exit.OK, "drain", lost.get(1));
        await(() -> assertThat(totals()).isEqualTo(new Ledger.Totals(-1, 2, 1, 0)));
        acceptTheGap();

        assertThat(runDocumented(Exit.OK)).contains("saved 4 partitions of the group ledger");
        assertThat(documented).isEmpty();
        transfer();
        await(() -> assertThat(totals().received()).isEqualTo(2));
        assertOnline(Exit.OK, "member", "remove", lost.get(1));
        awaitHealthy();
    }

    private void assignRoles() {
        await(() -> assertThat(tableMembers().voters()).hasSize(3));
        await(() -> assertThat(view("r1").table().rows()).isNotEmpty());
        lost = tableMembers().voters().keySet().stream().skip(1).map(ReplicaId::name).toList();
        List<String> survivors = NODES.stream().filter(node -> !lost.contains(node)).toList();
        current = survivors.get(0);
        behind = survivors.get(1);
        sender = without(lost.get(0));
        receiver = without(current);
        bystander = without(behind);
    }

    private void readTheManual() throws IOException {
        Files.readAllLines(MANUAL).stream()
                .dropWhile(line -> !line.equals("## Recover a group with partitions"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.startsWith("./ringfence "))
                .forEach(documented::add);
    }

    /** Runs the manual's next command, and returns its output. */
    private String runDocumented(int exit) {
        String[] line =
                Stream.of(documented.remove().split(" ", -1))
                        .skip(1)
                        .flatMap(this::inThisGroup)
                        .toArray(String[]::new);
        int code = servers.isEmpty() ? terminal.run(Map.of(), line) : online(line);
        assertThat(code).as(this::output).isEqualTo(exit);
        return output();
    }

    /** Replaces the names of the manual's example, and its paths in the working directory. */
    private Stream<String> inThisGroup(String word) {
        return switch (word) {
            case "bank" -> Stream.of("ledger", "--findings", root.resolve("findings").toString());
            case "r3,r4" -> Stream.of(String.join(",", lost));
            case "r1" -> Stream.of(behind);
            case "r2" -> Stream.of(current);
            case "data/r1" -> Stream.of(root.resolve(behind).toString());
            case "data/r2" -> Stream.of(root.resolve(current).toString());
            case "after-recovery" -> Stream.of(root.resolve(word).toString());
            default -> Stream.of(word);
        };
    }

    private Members tableMembers() {
        return done(
                hosts.host("r1")
                        .groups()
                        .get(0)
                        .handle()
                        .thenCompose(table -> table.members(TIMEOUT)));
    }

    private int without(String node) {
        List<Row> rows = view("r1").table().rows();
        return IntStream.range(0, rows.size())
                .filter(p -> !rows.get(p).involves(node))
                .findFirst()
                .orElseThrow();
    }

    private void loseOneMessageAndTwoDisks() throws IOException {
        stop(behind);
        transfer();
        hosts.awaitArrived(current, 2);
        await(() -> assertThat(outboxesOfSender()).allMatch(each -> each.events() == 0));
        List.copyOf(servers.keySet()).forEach(this::stop);
        for (String node : lost) Files.move(root.resolve(node), root.resolve(node + "-lost"));
    }

    /** Asks the leader, because the view's backlog may be older than the last transfer. */
    private List<OutboxStatus> outboxesOfSender() {
        return done(hosts.client(current).outboxes(TIMEOUT).thenApply(all -> all.get(sender)));
    }

    private void dryRun() {
        runDocumented(Exit.REJECTED);
        assertThat(terminal.err()).contains("there are no findings of " + current);
        runDocumented(Exit.REJECTED);
        assertThat(terminal.out())
                .contains(
                        name(sender) + " keeps its majority",
                        name(receiver) + " is recovered from " + behind + ", whose last entry is",
                        name(bystander) + " is recovered from " + current,
                        "The placement of the partitions is recovered from");
    }

    private void restoreAPartitionWithoutSurvivor() {
        assertOffline(Exit.OK, current, "recover-group", "--group", name(bystander), "--yes");
        assertThat(terminal.out()).contains("is now the recovery source");
        assertOffline(Exit.OK, current, "empty-replica", "--group", name(bystander), "--yes");
        recover(Exit.REJECTED, current, "--yes");
        assertThat(terminal.err()).contains("are stale");
        recover(Exit.REJECTED, current);
        assertThat(terminal.out()).contains(name(bystander) + " has NO SURVIVOR");

        Path file = root.resolve("before").resolve(name(bystander) + ".backup");
        assertOffline(Exit.OK, behind, "restore", file.toString(), "--group", name(bystander));
        recover(Exit.REJECTED, behind);
        assertThat(terminal.out()).contains(name(bystander) + " is recovered from " + behind);
    }

    /** Nothing has been sent since the recovery. */
    private void acceptTheGap() {
        await(
                () -> {
                    online("partitions", "--json");
                    assertThat(terminal.out()).contains("\"state\":\"degraded\"", "outbox accept");
                });
        assertOnline(Exit.REJECTED, "backup", root.resolve("refused").toString());
        assertThat(terminal.err()).contains("ringfence outbox accept --all");
        assertThat(root.resolve("refused")).isEmptyDirectory();
        // The manual lists the partitions, and then accepts the gap.
        runDocumented(Exit.OK);
        runDocumented(Exit.OK);
        assertOnline(Exit.OK, "outbox", "accept", "--all");
        assertThat(output()).contains("nothing to accept");
    }

    private void awaitHealthy() {
        await(
                () -> {
                    online("partitions", "--json");
                    assertThat(terminal.out()).contains("\"state\":\"healthy\"");
                    for (int p = 0; p < 4; p++) assertThat(view(current).urls(p)).hasSize(3);
                });
    }

    private void start(String node) throws IOException, InterruptedException {
        servers.put(
                node,
                OperatorHttp.start(hosts.start(node, "ringfence.inspector = on"), "127.0.0.1", 0));
    }

    private void stop(String node) {
        servers.remove(node).close();
        hosts.stop(node);
    }

    private void recover(int exit, String node, String... more) {
        Stream<String> line =
                Stream.of(
                        "recover-group",
                        "--group",
                        "ledger",
                        "--findings",
                        root.resolve("findings").toString(),
                        "--lost",
                        String.join(",", lost));
        assertOffline(exit, node, Stream.concat(line, Stream.of(more)).toArray(String[]::new));
    }

    private void assertOffline(int exit, String node, String... line) {
        Map<String, String> place =
                Map.of(
                        "RINGFENCE_REPLICA",
                        node,
                        "RINGFENCE_DATA_DIR",
                        root.resolve(node).toString());
        assertThat(terminal.run(place, line)).as(this::output).isEqualTo(exit);
    }

    private void assertOnline(int exit, String... line) {
        assertThat(online(line)).as(this::output).isEqualTo(exit);
    }

    private int online(String... line) {
        String url = servers.get(current).urlAt("127.0.0.1");
        return terminal.run(Map.of("RINGFENCE_URL", url, "RINGFENCE_TIMEOUT", "30s"), line);
    }

    private String output() {
        return terminal.out() + terminal.err();
    }

    private static String name(int partition) {
        return "ledger-" + partition;
    }

    private PartitionsView view(String node) {
        return Internals.of(hosts.client(node)).current().orElseThrow().view();
    }

    private Ledger.Totals totals() {
        return LedgerHosts.totals(hosts.client(current));
    }

    private void transfer() {
        Ledger.Transfer transfer =
                new Ledger.Transfer(hosts.account("a", sender), hosts.account("a", receiver), 1);
        done(hosts.client(current).submit(transfer, TIMEOUT));
    }
}
