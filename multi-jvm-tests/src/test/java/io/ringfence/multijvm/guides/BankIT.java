package io.ringfence.multijvm.guides;

import static io.ringfence.multijvm.guides.BankProcesses.WITHIN;
import static io.ringfence.multijvm.guides.BankProcesses.await;
import static io.ringfence.multijvm.guides.BankProcesses.sum;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The entities of {@code examples/bank}, on the nodes of its demo. */
class BankIT {
    private static final String DONE = "200 done";
    private static final String EXPIRED = "409 the deadline has passed";

    private static final List<Order> SMALL = orders(1, 16, 7);
    private static final List<Order> OVER_THE_KILL = orders(17, 24, 60_000);
    private static final List<Order> OVER_THE_DRAIN = orders(25, 32, 60_000);
    private static final Order OVER_THE_RESTORE = new Order(33, 60_000, 3_600);
    private static final Order EXPIRES_AFTER_THE_KILL = new Order(34, 60_000, 5);
    private static final Order EXPIRES_AFTER_THE_BACKUP = new Order(35, 60_000, 15);

    private final ExecutorService clients = Executors.newCachedThreadPool();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    private BankProcesses bank;

    /** The only transfer of the accounts {@code n} and {@code n + 50}. */
    private record Order(int n, long cents, int seconds) {
        String form() {
            return "id=t%d&account=a%d&to=a%d&cents=%d&seconds=%d"
                    .formatted(n, n, n + 50, cents, seconds);
        }
    }

    private static List<Order> orders(int first, int last, long cents) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(n -> new Order(n, cents, 3_600))
                .toList();
    }

    @AfterEach
    void stop() {
        clients.shutdownNow();
        if (bank != null) bank.close();
    }

    @Test
    void waitingTransfersSurviveAKillADrainAndARestore() throws IOException {
        bank = new BankProcesses(root);
        bank.startDemo(4, 8);

        killUnderTransfers();
        drainUnderTransfers();
        restoreWithWaitingTimers();

        Stream.of(SMALL, OVER_THE_KILL, OVER_THE_DRAIN)
                .flatMap(List::stream)
                .forEach(this::assertPaidOnce);
        assertRefunded(EXPIRES_AFTER_THE_KILL);
        assertThat(transfer(1, new Order(1, 8, 3_600)))
                .startsWith("409")
                .contains("the idempotency key was already used for another command");
        assertTotalAfter(35);
        assertInvalidRequestsAreExplained();
    }

    private void assertInvalidRequestsAreExplained() {
        assertThat(bank.post(1, "/transfer", "id=t&account=a1&to=a2&cents=100.0"))
                .isEqualTo("400 'cents' must be a whole number from 1 to 1000000000");
        assertThat(bank.post(1, "/transfer", "account=a1&to=a2&cents=1"))
                .isEqualTo("400 'id' must have 1 to 100 printable characters");
        assertThat(bank.post(1, "/open", "account=100%"))
                .isEqualTo("400 'account' must be URL-encoded: write % as %25");
        assertThat(bank.post(1, "/open", "account=" + "x".repeat(5_000)))
                .isEqualTo("400 the request is too long");
    }

    @Test
    void theBankGoesFromOnePartitionToSixAndToTwoAndThroughFourReleases() throws IOException {
        bank = new BankProcesses(root);
        bank.startDemo(3, 1);
        var held = hold(orders(17, 24, 60_000));
        List<Order> expiring = new ArrayList<>();

        expiring.addAll(changeUnderTransfers(SMALL.subList(0, 8), 25, 6, 6));
        expiring.addAll(changeUnderTransfers(SMALL.subList(8, 16), 33, 3, 2));

        orders(17, 24, 60_000).forEach(order -> await(() -> timers(order), "deadline"));
        orders(17, 24, 60_000).forEach(this::approve);
        assertResults(held, DONE);
        SMALL.forEach(this::assertPaidOnce);
        // A deadline that fired twice would refund twice.
        expiring.forEach(this::assertRefunded);
        assertTotalAfter(40);
        awaitReportAfter(40);
        assertThat(bank.post(1, "/accounts", "after=a98"))
                .isEqualTo("200 [{\"account\":\"a99\",\"cents\":100000}]");
        assertStatementOfARefund(expiring.get(0));

        int transfers = 40 + new BankRollouts(bank, clients).run();
        assertTotalAfter(transfers);
        awaitReportAfter(transfers);
        assertStatementOfARefund(expiring.get(0));
        restoreUnderTheLastRelease(root.resolve("frozen2"));
    }

    /** The backup has six partitions of the first release, and transfers that wait. */
    private void restoreUnderTheLastRelease(Path backup) throws IOException {
        bank.restore(backup, 1, 3);

        assertThat(bank.getAsOperator(1, "/v1/partitions")).contains("\"count\":3");
        assertThat(balance(49)).isEqualTo(sum(1, 100_000, 0, 0));
        orders(17, 24, 60_000).forEach(this::approve);
        orders(17, 24, 60_000).forEach(this::assertPaidOnce);
        await(() -> bank.get("/total"), "{\"accounts\":100,\"cents\":10000000,");
    }

    private void awaitReportAfter(int transfers) {
        String report = "{\"bookings\":%d,\"cents\":10000000}".formatted(100 + 2 * transfers);
        await(() -> bank.get("/report"), report);
    }

    /** The history has outlasted each change, without a gap. */
    private void assertStatementOfARefund(Order order) throws IOException {
        String response = bank.post(1, "/statement", "account=a" + order.n());
        assertThat(response).startsWith("200 ");
        JsonNode statement = new ObjectMapper().readTree(response.substring(4));
        assertThat(statement.findValuesAsText("cents"))
                .containsExactly("60000", "-60000", "100000");
        assertThat(statement.findValuesAsText("gap")).containsOnly("false");
        assertThat(statement.path("omitted").asInt()).isZero();
    }

    /** Returns transfers whose deadlines come before, during and after the change. */
    private List<Order> changeUnderTransfers(
            List<Order> small, int first, int nodes, int partitions) throws IOException {
        List<Order> expiring =
                IntStream.range(0, 8)
                        .mapToObj(i -> new Order(first + i, 60_000, 1 + 6 * i))
                        .toList();
        hold(expiring);
        var running = start(small);
        Path backup = root.resolve("frozen" + partitions);
        bank.operate("backup", "--freeze", backup.toString());
        bank.stopDemo();
        bank.restore(backup, nodes, partitions);
        assertThat(bank.getAsOperator(1, "/v1/partitions")).contains("\"count\":" + partitions);
        assertResults(running, DONE);
        return expiring;
    }

    private void killUnderTransfers() throws IOException {
        // Only a snapshot with entities has segments.
        bank.operate("snapshot");
        await(() -> entityFiles("data/r2").toString(), ".segment");
        var held = hold(OVER_THE_KILL);
        var expiring = hold(List.of(EXPIRES_AFTER_THE_KILL));
        var running = start(SMALL);
        assertResults(running.subList(0, 1), DONE);
        assertThat(held).noneMatch(CompletableFuture::isDone);

        bank.kill(2);

        OVER_THE_KILL.forEach(this::approve);
        assertResults(held, DONE);
        assertResults(running, DONE);
        assertResults(expiring, EXPIRED);
        assertTotalAfter(25);
        assertThat(entityFiles("data/r2")).isNotEmpty();
    }

    private void drainUnderTransfers() throws IOException {
        var held = hold(OVER_THE_DRAIN);

        bank.operate("drain", "r4");

        assertThat(held).noneMatch(CompletableFuture::isDone);
        OVER_THE_DRAIN.forEach(this::approve);
        assertResults(held, DONE);
        assertTotalAfter(33);
        assertThat(logs()).contains("Approve t17 by ");
    }

    private void restoreWithWaitingTimers() throws IOException {
        hold(List.of(OVER_THE_RESTORE, EXPIRES_AFTER_THE_BACKUP));
        Path backup = root.resolve("saved");

        bank.operate("backup", backup.toString());
        clients.shutdownNow();
        bank.restore(backup, 1, 8);

        // No request has reached this transfer since the restore.
        await(() -> balance(EXPIRES_AFTER_THE_BACKUP.n()), sum(1, 100_000, 1, 1));
        assertRefunded(EXPIRES_AFTER_THE_BACKUP);
        await(() -> timers(OVER_THE_RESTORE), "deadline");
        approve(OVER_THE_RESTORE);
        assertPaidOnce(OVER_THE_RESTORE);
        assertThat(entityFiles("data/r1")).isNotEmpty();
    }

    /** The requests go to all of the first nodes. */
    private List<CompletableFuture<String>> start(List<Order> orders) {
        return orders.stream()
                .map(
                        order ->
                                CompletableFuture.supplyAsync(
                                        () -> transferPatiently(order), clients))
                .toList();
    }

    /** The request may outlast several restores. Only the wait for its result has a limit. */
    private String transferPatiently(Order order) {
        int node = 1 + order.n() % bank.firstNodes();
        return bank.post(node, "/transfer", order.form(), Duration.ofDays(1));
    }

    /** Starts the transfers, and waits until each has a timer. */
    private List<CompletableFuture<String>> hold(List<Order> orders) {
        var results = start(orders);
        orders.forEach(order -> await(() -> timers(order), "transfer/t" + order.n()));
        return results;
    }

    private String timers(Order order) {
        String response = bank.getAsOperator(1, "/v1/inspect/timers?search=transfer/t" + order.n());
        assertThat(response).startsWith("200");
        return response;
    }

    private String transfer(int node, Order order) {
        return bank.post(node, "/transfer", order.form());
    }

    private void approve(Order order) {
        assertThat(bank.post(1, "/approve", order.form())).isEqualTo(DONE);
    }

    private String balance(int account) {
        return bank.post(1, "/balance", "account=a" + account);
    }

    private void assertPaidOnce(Order order) {
        assertThat(transfer(1, order)).isEqualTo(DONE);
        assertThat(balance(order.n())).isEqualTo(sum(1, 100_000 - order.cents(), 1, 0));
        assertThat(balance(order.n() + 50)).isEqualTo(sum(1, 100_000 + order.cents(), 0, 1));
    }

    private void assertRefunded(Order order) {
        assertThat(transfer(1, order)).isEqualTo(EXPIRED);
        assertThat(balance(order.n())).isEqualTo(sum(1, 100_000, 1, 1));
    }

    /** A result is final, so the total is exact without waiting. */
    private void assertTotalAfter(int transfers) {
        assertThat(bank.get("/total")).isEqualTo(sum(100, 10_000_000, transfers, transfers));
    }

    private static void assertResults(List<CompletableFuture<String>> results, String expected) {
        for (var result : results) assertThat(result).succeedsWithin(WITHIN).isEqualTo(expected);
    }

    private String logs() throws IOException {
        StringBuilder all = new StringBuilder();
        for (int n = 1; n <= 4; n++) {
            all.append(Files.readString(root.resolve("data/r" + n + ".log")));
        }
        return all.toString();
    }

    /** {@code Files.walk} would fail if a snapshot replaced a file meanwhile. */
    private List<String> entityFiles(String node) {
        return IntStream.range(0, 8)
                .mapToObj(p -> root.resolve(node + "/entities/bank-" + p).toFile().list())
                .filter(Objects::nonNull)
                .flatMap(Stream::of)
                .toList();
    }
}
