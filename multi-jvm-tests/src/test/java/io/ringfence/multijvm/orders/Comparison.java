package io.ringfence.multijvm.orders;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares each entity, timer and row with the model, while the clients are held. It leaves out
 * only what has to wait for another release, or for a consumer that is down.
 */
final class Comparison {
    private static final int SHOWN = 20;

    private final OrdersCluster nodes;
    private final OrdersDatabase database;
    private final OrdersLoad load;
    private final Ledger ledger;

    /** The outboxes and tables, by partition, whose position an operator has yet to accept. */
    private final Set<String> restored = new HashSet<>();

    private List<String> differences = List.of();
    private long compared;
    private long omitted;

    Comparison(OrdersCluster nodes, OrdersDatabase database, OrdersLoad load, Ledger ledger) {
        this.nodes = nodes;
        this.database = database;
        this.load = load;
        this.ledger = ledger;
    }

    /** Lets each table and read model stop once. */
    void expectRestore() {
        for (String name :
                List.of("payments", "table.customers", "table.orders", "table.vouchers")) {
            for (int p = 0; p < nodes.partitions(); p++) restored.add(name + "?partition=" + p);
        }
    }

    /**
     * @param oldest the earliest release that a node runs
     * @param uniform whether all nodes run the active release
     */
    void await(int oldest, boolean uniform) {
        load.model().unknown().forEach(load::complete);
        Await.untilLasting(
                "the service equals the model",
                TestCluster.FORMING,
                () -> {
                    acceptPositions();
                    differences = differences(oldest, uniform);
                    return differences.isEmpty();
                },
                () ->
                        "%d differences:%n%s%nthe outboxes: %s"
                                .formatted(
                                        differences.size(),
                                        differences.stream()
                                                .limit(SHOWN)
                                                .collect(Collectors.joining("\n")),
                                        nodes.gateway().get("/v1/outboxes")));
        assertThat(compared).isPositive();
        if (oldest == load.release()) {
            assertThat(omitted).as("the facts that were left out").isZero();
        }
    }

    private void acceptPositions() {
        for (JsonNode outbox : nodes.gateway().get("/v1/outboxes").path("outboxes")) {
            if (!outbox.hasNonNull("stopped")) continue;
            String name = outbox.get("name").asText();
            String partition = outbox.get("partition").asText();
            if (restored.remove(name + "?partition=" + partition)) {
                assertThat(outbox.get("stopped").asText()).as("%s", outbox).isEqualTo("restored");
                nodes.post("/v1/outboxes/" + name + "/accept?partition=" + partition, "");
            }
        }
    }

    private List<String> differences(int oldest, boolean uniform) {
        List<String> kinds =
                nodes.has(oldest, Change.KIND)
                        ? List.of("customer", "order", "voucher")
                        : List.of("customer", "order");
        Map<Fact, String> expected = load.model().facts();
        Map<Fact, String> actual = new HashMap<>(database.facts(kinds));
        try {
            actual.putAll(nodes.facts(kinds));
        } catch (IOException e) {
            return List.of(e.toString());
        }
        Set<Fact> all = new HashSet<>(expected.keySet());
        all.addAll(actual.keySet());
        if (ledger.isDown()) all.removeIf(fact -> fact.place().equals(Fact.LEDGER));
        List<Fact> known = all.stream().filter(fact -> isKnown(fact, kinds)).toList();
        compared = known.size();
        omitted = all.size() - compared;
        List<String> found =
                known.stream()
                        .filter(fact -> !Objects.equals(expected.get(fact), actual.get(fact)))
                        .map(f -> "%s is %s, not %s".formatted(f, actual.get(f), expected.get(f)))
                        .sorted()
                        .toList();
        if (!uniform || !found.isEmpty()) return found;
        Stream<String> rows = database.outdatedRows(nodes.has(oldest, Change.MIGRATION)).stream();
        return rows.map(row -> "the row " + row + " is not in the form of the release").toList();
    }

    private boolean isKnown(Fact fact, List<String> kinds) {
        return load.isSettled(Fact.customerOf(fact.entity()))
                && (fact.place().startsWith("timer") || kinds.contains(Fact.kindOf(fact.entity())));
    }

    @Override
    public String toString() {
        return compared
                + " facts are equal, and "
                + omitted
                + " wait for a release"
                + (ledger.isDown() ? "; the consumer is down" : "");
    }
}
