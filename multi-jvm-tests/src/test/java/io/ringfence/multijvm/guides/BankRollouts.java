package io.ringfence.multijvm.guides;

import static io.ringfence.multijvm.guides.BankProcesses.await;
import static io.ringfence.multijvm.guides.BankProcesses.sum;
import static io.ringfence.multijvm.guides.BankRelease.REWARDED_CENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Rolling releases of a bank with three nodes. The account a49 uses what is new. Meanwhile a41 to
 * a48 make transfers that use nothing new, each of which must succeed at its first attempt.
 */
final class BankRollouts {
    private static final String DONE = "200 done";
    private static final String AWAITS_UPGRADE = "503 rejected: waiting for an upgrade: ";
    private static final int PAYERS = 8;

    private final BankProcesses bank;
    private final Executor clients;
    private int transfers;

    BankRollouts(BankProcesses bank, Executor clients) {
        this.bank = bank;
        this.clients = clients;
    }

    /** Returns the number of transfers. */
    int run() throws IOException {
        String example = bank.release();
        String rewards = BankRelease.withRewards().compile();
        addAKind(rewards);
        var held = rollBack(example);
        rollOut(rewards);
        assertRewarded(held, 2);
        restructure(BankRelease.restructured().compile());
        Report.line("%d transfers during four releases of the bank", transfers);
        return transfers;
    }

    private void addAKind(String release) {
        bank.deploy(release);
        replace(1);
        replace(2);
        // Now every leader runs the new release, which cannot become active without r3.
        stop(3);
        var held = startRewarded();
        awaitHeld();
        transferFromEachPayer(1);
        assertThat(held).isNotDone();
        start(3);
        assertRewarded(held, 1);
        awaitActivation();
    }

    /** Returns a transfer whose debit waits for the next release. */
    private CompletableFuture<String> rollBack(String release) {
        rollOut(release);
        // An account that was misread as empty would be opened again.
        var opening =
                CompletableFuture.runAsync(
                        () -> await(() -> bank.postOnce(2, "/open", "account=a49"), AWAITS_UPGRADE),
                        clients);
        var held = startRewarded();
        awaitHeld();
        transferFromEachPayer(1);
        await(() -> bank.postOnce(1, "/balance", "account=a49"), AWAITS_UPGRADE);
        opening.join();
        assertThat(held).isNotDone();
        return held;
    }

    private void restructure(String release) {
        rollOut(release);
        awaitActivation();
        transferFromEachPayer(1);
        assertRewarded(startRewarded(), 3);
        assertThat(entity("account")).contains("\"counts\":");
    }

    private void rollOut(String release) {
        bank.deploy(release);
        for (int node = 1; node <= 3; node++) replace(node);
    }

    private void replace(int node) {
        stop(node);
        start(node);
    }

    private void stop(int node) {
        ProcessHandle stopping = bank.terminate(node);
        transferBeside(node, "has stopped", () -> !stopping.isAlive());
    }

    private void start(int node) {
        bank.restart(node);
        transferBeside(node, "is ready", () -> bank.isReady(node));
        transferFromEachPayer(node);
    }

    private void transferBeside(int node, String until, BooleanSupplier condition) {
        Await.untilLasting(
                "r" + node + " " + until,
                BankProcesses.WITHIN,
                () -> {
                    transfer(node % 3 + 1, transfers++);
                    return condition.getAsBoolean();
                },
                () -> bank.getAsOperator(node % 3 + 1, "/v1/partitions"));
    }

    private void transferFromEachPayer(int node) {
        IntStream.range(transfers, transfers + PAYERS)
                .mapToObj(id -> CompletableFuture.runAsync(() -> transfer(node, id), clients))
                .toList()
                .forEach(CompletableFuture::join);
        transfers += PAYERS;
    }

    private void transfer(int node, int id) {
        String form = form(id, 41 + id % PAYERS, 1);
        assertThat(bank.postOnce(node, "/transfer", form)).as(form).isEqualTo(DONE);
    }

    /** The request is repeated, because it may outlast its node. */
    private CompletableFuture<String> startRewarded() {
        String form = form(transfers++, 49, REWARDED_CENTS);
        return CompletableFuture.supplyAsync(
                () -> bank.post(1, "/transfer", form, Duration.ofDays(1)), clients);
    }

    private static String form(int id, int payer, long cents) {
        return "id=u%d&account=a%d&to=a%d&cents=%d&seconds=3600"
                .formatted(id, payer, payer + 50, cents);
    }

    private void awaitHeld() {
        await(() -> bank.getAsOperator(1, "/v1/inspect/outboxes/messages.held"), "a49");
    }

    private void awaitActivation() {
        for (int node : List.of(1, 2, 3)) {
            Await.untilLasting(
                    "the release of r" + node + " is active in all partitions",
                    BankProcesses.WITHIN,
                    () -> pending(node).stream().allMatch(gauge -> gauge.endsWith(" 0.0")),
                    () -> pending(node).toString());
        }
    }

    private List<String> pending(int node) {
        List<String> gauges =
                bank.getAsOperator(node, "/metrics")
                        .lines()
                        .filter(line -> line.startsWith("ringfence_release_pending"))
                        .toList();
        assertThat(gauges).isNotEmpty();
        return gauges;
    }

    private void assertRewarded(CompletableFuture<String> transfer, int times) {
        assertThat(transfer).succeedsWithin(BankProcesses.WITHIN).isEqualTo(DONE);
        assertThat(bank.post(1, "/balance", "account=a49"))
                .isEqualTo(sum(1, 100_000 - times * REWARDED_CENTS, times, 0));
        await(() -> entity("account"), "\"rewarded\":" + times);
        await(() -> entity("rewards"), "\"count\":" + times);
    }

    private String entity(String kind) {
        return bank.getAsOperator(1, "/v1/inspect/entity?key=a49&kind=" + kind);
    }
}
