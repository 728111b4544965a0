package io.ringfence.app.command.mistakes;

import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.mistakes.Scenario.Layout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The parts of one seed's run, and the property that every procedure has to meet. */
record Run(Scenario scenario, Random random, Site site, Operator operator, Customers customers) {
    private static final String ACCEPT = "outbox accept --all";

    /** A status may show a refusal for a moment, while nodes start. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final int CORRECTIONS = 8;

    /** What a node has printed instead of serving. */
    record Refusal(Node node, String text) {
        Advice advice() {
            return new Advice(text);
        }
    }

    static Run of(Scenario scenario, Random random, Site site) {
        // The number of payments depends on timing, and must not change the operator's choices.
        Customers customers = new Customers(scenario.groups(), new Random(random.nextLong()));
        return new Run(scenario, random, site, new Operator(scenario, site, random), customers);
    }

    boolean has(Mistake mistake) {
        return scenario.has(mistake);
    }

    <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    <T> List<T> shuffled(List<T> all) {
        List<T> copy = new ArrayList<>(all);
        Collections.shuffle(copy, random);
        return copy;
    }

    void start(List<Node> nodes) {
        operator.note("start " + nodes);
        site.start(nodes);
    }

    void stop(List<Node> nodes) {
        operator.note("stop " + nodes);
        site.stop(nodes);
    }

    /** Starts the nodes, which have no reason to refuse. */
    void startExact(List<Node> nodes) {
        start(nodes);
        requireExact(nodes);
    }

    void requireExact(List<Node> nodes) {
        assertThat(awaitExact(nodes)).as("the refusal").isEmpty();
    }

    /** Starts the nodes, and does what each refusal says, until the group is exact. */
    void startAndCorrect(List<Node> nodes, Consumer<Refusal> byTheManual) {
        Set<String> followed = new HashSet<>();
        for (int round = 0; round < CORRECTIONS; round++) {
            start(nodes);
            Optional<Refusal> found = awaitExact(nodes);
            if (found.isEmpty()) return;
            Refusal refusal = found.get();
            operator.note(refusal.node() + " refuses: " + refusal.text());
            operator.requireCause(refusal.text());
            if (!followed.add(refusal.text()) || !follow(refusal, nodes)) {
                byTheManual.accept(refusal);
            }
        }
        throw new AssertionError("the corrections do not lead to an end");
    }

    /** Returns false unless the advice is all that has to be done before the next start. */
    private boolean follow(Refusal refusal, List<Node> nodes) {
        Advice advice = refusal.advice();
        List<String> machines = scenario.after().nodes();
        Optional<Layout> layout =
                advice.layout(refusal.node().layout)
                        .filter(advised -> machines.containsAll(advised.nodes()))
                        // A sole voter serves whichever backup it was given: see Mistake.fits.
                        .filter(
                                advised ->
                                        advised.nodes().size() > 1 || !has(Mistake.WRONG_BACKUP));
        if (layout.isPresent()) {
            stop(List.of(refusal.node()));
            refusal.node().layout = layout.get();
            return true;
        }
        Optional<Node> named = advice.nodeToEmpty(nodes);
        if (named.isEmpty()) return false;
        stop(advice.isForAllNodes() ? nodes : List.of(named.get()));
        Line emptying = advice.emptyReplica().orElseThrow();
        operator.succeed(emptying.on(named.get()));
        if (!advice.isForAllNodes()) return true;
        nodes.stream()
                .filter(node -> !node.equals(named.get()))
                .forEach(node -> operator.run(emptying.on(node)));
        return false;
    }

    /**
     * The property. No answer is ever wrong. Either a node refuses, or all nodes become ready,
     * acknowledge a round of payments, and show both bookings of every payment.
     */
    Optional<Refusal> awaitExact(List<Node> nodes) {
        long end = System.nanoTime() + TIMEOUT.multipliedBy(2).toNanos();
        boolean paid = false;
        Optional<Refusal> before = Optional.empty();
        long since = System.nanoTime();
        while (true) {
            Optional<Refusal> refusal = stopped(nodes);
            if (refusal.isPresent()) return refusal;
            List<Node> ready = nodes.stream().filter(Node::isReady).toList();
            if (!paid && !ready.isEmpty()) paid = customers.pay(ready) && ready.equals(nodes);
            Optional<String> missing = customers.read(ready);
            if (paid && missing.isEmpty() && ready.equals(nodes)) {
                operator.note("exact");
                return Optional.empty();
            }
            Optional<Refusal> shown = paid ? Optional.empty() : waiting(nodes.get(0));
            if (!shown.equals(before)) since = System.nanoTime();
            before = shown;
            if (shown.isPresent() && System.nanoTime() - since > LASTING_NANOS) return shown;
            if (System.nanoTime() - end > 0) throw hang(nodes, missing);
            if (paid) acceptGaps(nodes.get(0));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    private static Optional<Refusal> stopped(List<Node> nodes) {
        return nodes.stream()
                .flatMap(node -> node.refusal().map(text -> new Refusal(node, text)).stream())
                .findFirst();
    }

    /** Nodes that keep running refuse in their status. */
    private Optional<Refusal> waiting(Node node) {
        for (String group : scenario.groups()) {
            Optional<String> line = status(node, group).lines().filter(this::refuses).findFirst();
            if (line.isPresent()) return Optional.of(new Refusal(node, group + ": " + line.get()));
        }
        return Optional.empty();
    }

    private boolean refuses(String line) {
        boolean unrecovered = line.contains(Mistake.NO_MAJORITY) && !line.contains("no response");
        return (unrecovered && scenario.procedure() == Scenario.Procedure.RECOVERY)
                || line.matches(".*(empty-replica|recover-group|finish the restore).*");
    }

    private void acceptGaps(Node node) {
        for (String group : scenario.groups()) {
            if (status(node, group).contains(ACCEPT)) {
                operator.run(Line.of(ACCEPT).at(node, group));
            }
        }
    }

    /** The last step of every procedure. */
    void backUp(Node node) {
        for (String group : scenario.groups()) {
            Line backup = Line.of("backup %s", site.newPath(group)).at(node, group);
            Operator.Output first = operator.run(backup);
            if (first.isOk()) continue;
            assertThat(first.text()).contains(ACCEPT);
            operator.succeed(Line.of(ACCEPT).at(node, group));
            operator.succeed(backup);
        }
    }

    private String status(Node node, String group) {
        return operator.look(Line.of("status").at(node, group));
    }

    private AssertionError hang(List<Node> nodes, Optional<String> missing) {
        String states =
                nodes.stream()
                        .map(node -> node + ": " + node.readiness())
                        .collect(Collectors.joining("\n"));
        String statuses =
                scenario.groups().stream()
                        .map(group -> status(nodes.get(0), group))
                        .collect(Collectors.joining("\n"));
        return new AssertionError(
                "the group is not exact, and does not refuse: %s%n%s%n%s"
                        .formatted(missing.orElse("it takes no payments"), states, statuses));
    }

    /**
     * Starts old nodes beside the new ones, whose group must stay exact. The old nodes may do stop
     * with the cause. A frozen group advises {@code unfreeze}, which the operator follows.
     */
    void oldNodesReturn(List<Node> old, List<Node> fresh) {
        start(old);
        long end = System.nanoTime() + TIMEOUT.multipliedBy(2).toNanos();
        do {
            if (System.nanoTime() - end > 0) throw new AssertionError("an old node does not join");
            requireExact(fresh);
        } while (!old.stream().allMatch(node -> !node.runs() || node.hasMet(fresh)));
        for (Node node : old.stream().filter(Node::runs).toList()) {
            for (String group : scenario.groups()) {
                operator.run(Line.of("unfreeze").at(node, group));
            }
        }
        requireExact(fresh);
        for (Node node : old) {
            node.refusal().ifPresent(text -> operator.note(node + " refuses: " + text));
            node.refusal().ifPresent(operator::requireCause);
        }
    }
}
