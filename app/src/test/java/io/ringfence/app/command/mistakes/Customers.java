package io.ringfence.app.command.mistakes;

import io.ringfence.api.Outcome;
import io.ringfence.app.command.mistakes.Account.Book;
import io.ringfence.app.command.mistakes.Account.Pay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Pays and reads at the nodes, and compares each answer with the {@link Model} of its group. */
final class Customers {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final List<String> ACCOUNTS =
            IntStream.range(0, 8).mapToObj(n -> "a" + n).toList();

    /** By group. */
    final Map<String, Model> models = new TreeMap<>();

    private final Random random;
    private int payments;

    /** Payments in flight, of which {@code done} tells whether all were acknowledged. */
    record Round(List<Pay> payments, CompletableFuture<Boolean> done) {}

    Customers(List<String> groups, Random random) {
        this.random = random;
        groups.forEach(group -> models.put(group, new Model()));
    }

    /** Every account pays once. */
    Round pay(List<Node> nodes, String group, Model model) {
        List<Pay> all = new ArrayList<>();
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
        for (String account : ACCOUNTS) {
            long delay = random.nextInt(4) == 0 ? random.nextInt(1, 1_000) : 0;
            Pay pay = new Pay(account, any(ACCOUNTS), ++payments, delay);
            all.add(pay);
            model.submitted(pay);
            done =
                    done.thenCombine(
                            any(nodes).accounts(group).submit(pay, TIMEOUT),
                            (others, outcome) -> record(model, pay, outcome) && others);
        }
        return new Round(all, done);
    }

    /** Returns whether all payments in all groups were acknowledged. */
    boolean pay(List<Node> nodes) {
        List<Round> rounds = new ArrayList<>();
        models.forEach((group, model) -> rounds.add(pay(nodes, group, model)));
        return rounds.stream().map(round -> round.done().join()).reduce(true, Boolean::logicalAnd);
    }

    private static boolean record(Model model, Pay pay, Outcome<Boolean> outcome) {
        if (outcome instanceof Outcome.Rejected) model.rejected(pay);
        if (!(outcome instanceof Outcome.Done)) return false;
        model.acknowledged(pay);
        return true;
    }

    /**
     * Reads every account at every node, and fails at a wrong answer. Returns what is missing: an
     * answer, or the second booking of a payment.
     */
    Optional<String> read(List<Node> nodes) {
        List<String> missing = new ArrayList<>();
        models.forEach(
                (group, model) -> {
                    nodes.forEach(node -> missing.addAll(read(node, group, model)));
                    model.unfinished().forEach(pay -> missing.add(group + " has half of " + pay));
                });
        return missing.stream().findFirst();
    }

    private static List<String> read(Node node, String group, Model model) {
        Map<String, CompletableFuture<Outcome<Book>>> answers = new TreeMap<>();
        for (String account : ACCOUNTS) {
            answers.put(
                    account, node.accounts(group).state(account, TIMEOUT).toCompletableFuture());
        }
        String where = node + " (" + group + ")";
        List<String> missing = new ArrayList<>();
        answers.forEach(
                (account, answer) -> {
                    if (answer.join() instanceof Outcome.Done<Book> done) {
                        model.read(where, account, done.result().bookings());
                    } else {
                        missing.add("a read at " + where + " is " + answer.join());
                    }
                });
        return missing;
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
