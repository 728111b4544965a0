package io.ringfence.multijvm.orders;

import static io.ringfence.Secret.SECRET;
import static io.ringfence.Secret.filesWithSecret;
import static io.ringfence.multijvm.orders.OrdersCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.SampleCluster;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** The steps in which an operator imports, exports and erases entities. */
final class OrdersData {
    /** The customer who asks for an erasure. No client has this customer. */
    private static final String PERSON = "c0";

    private static final String OPEN = PERSON + "-1";
    private static final String PAID = PERSON + "-2";

    /** Its repeat after the erasure must not bring the secret back. */
    private static final Command NOTE = Command.note(OPEN, "first", List.of("no secret"), 2);

    private static final int IMPORTED = 3_000;
    private static final int DELETED = 20;

    /** The exit code of an erasure that names what remains. */
    private static final int INCOMPLETE = 4;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final OrdersCluster nodes;
    private final OrdersDatabase database;
    private final OrdersLoad load;
    private final Ledger ledger;
    private List<ObjectNode> exported = List.of();

    OrdersData(OrdersCluster nodes, OrdersDatabase database, OrdersLoad load, Ledger ledger) {
        this.nodes = nodes;
        this.database = database;
        this.load = load;
        this.ledger = ledger;
    }

    void createPerson() {
        load.complete(Command.register(PERSON, SECRET, false));
        load.complete(Command.place(OPEN, SECRET, 100, Command.DISTANT));
        load.complete(Command.place(PAID, SECRET, 200, Command.DISTANT));
        load.complete(Command.pay(PAID));
        load.complete(NOTE);
    }

    /** Also replaces an order of {@link #PERSON}, which has a timer, unless it is erased. */
    String importOrders(Random random) {
        Map<String, ObjectNode> orders = new TreeMap<>();
        for (int n = 0; n < IMPORTED; n++) {
            String id = "old" + n / 10 + "-" + n;
            orders.put(id, OrdersModel.order(id, "Lane " + n, random.nextInt(100_000), "EXPIRED"));
        }
        load.model().state("order/" + OPEN).ifPresent(o -> orders.put(OPEN, o.put("cents", 150)));
        nodes.avoid(NODES.get(random.nextInt(NODES.size())));
        int release = nodes.releaseOf(nodes.gateway().replica());
        List<String> lines = new ArrayList<>();
        orders.forEach(
                (id, order) -> {
                    load.model().put("order/" + id, order);
                    if (nodes.has(release, Change.MIGRATION)) {
                        long cents = order.remove("cents").asLong();
                        order.putObject("price")
                                .put("euros", cents / 100)
                                .put("cents", cents % 100);
                    }
                    lines.add("{\"key\":\"" + id + "\",\"state\":" + order + "}");
                });
        String file = write("orders", lines);
        String revision = nodes.has(release, Change.MIGRATION) ? "2" : "1";
        nodes.run("import", "order", file, "--replace", "--revision", revision);
        return orders.size() + " orders of release " + release;
    }

    /** The clients go on, so some of the orders change afterwards. */
    String export() {
        exported = parse(nodes.run("export", "order"));
        assertThat(exported).extracting(line -> line.path("revision").asInt()).containsOnly(1);
        return exported.size() + " orders";
    }

    /**
     * @param comparison waits until the service equals the model, which then knows what has changed
     */
    String reimport(Runnable comparison) {
        List<ObjectNode> unchanged = new ArrayList<>();
        load.held(
                () -> {
                    comparison.run();
                    exported.stream().filter(this::isUnchanged).forEach(unchanged::add);
                    correct(unchanged);
                    putBack(unchanged);
                });
        return "%d of %d orders were unchanged".formatted(unchanged.size(), exported.size());
    }

    private boolean isUnchanged(ObjectNode line) {
        return load.model()
                .state(entityOf(line))
                .map(Fact::text)
                .equals(Optional.of(Fact.text(line.get("state"))));
    }

    /** Corrects each address in the export. The import must skip the orders that have changed. */
    private void correct(List<ObjectNode> unchanged) {
        String file = write("corrected", exported.stream().map(OrdersData::corrected).toList());
        Path skipped = Path.of(file + ".skipped");
        SampleCluster.failure(
                nodes.launch("import", "order", file, "--replace", "--skipped=" + skipped));
        List<String> changed =
                new ArrayList<>(exported.stream().map(OrdersData::entityOf).toList());
        for (ObjectNode line : unchanged) {
            changed.remove(entityOf(line));
            expect(corrected(line));
        }
        assertThat(parse(read(skipped)))
                .map(OrdersData::entityOf)
                .as("the skipped lines")
                .containsExactlyElementsOf(changed);
    }

    private static ObjectNode corrected(ObjectNode line) {
        ObjectNode copy = line.deepCopy();
        return copy.set(
                "state",
                copy.withObjectProperty("state")
                        .put("address", line.at("/state/address").asText() + " A"));
    }

    /** Deletes some orders with timers, and puts these and the large orders back as exported. */
    private void putBack(List<ObjectNode> unchanged) {
        List<ObjectNode> lines =
                new ArrayList<>(
                        unchanged.stream()
                                .filter(line -> line.has("timers"))
                                .limit(DELETED)
                                .toList());
        assertThat(lines).isNotEmpty();
        for (ObjectNode line : lines) {
            String route = "/v1/entities/order?key=" + line.get("key").asText();
            Await.done(route, () -> nodes.gateway().client().raw("DELETE", route, new byte[0]));
        }
        for (ObjectNode line : exported) {
            // After a restore, the line's sequence number may be ahead of the kept events.
            if (entityOf(line).endsWith(OrdersLoad.LARGE_ORDER)) {
                lines.add(line.deepCopy().without("sequence"));
            }
        }
        nodes.run("import", "order", write("original", lines), "--force");
        lines.forEach(this::expect);
    }

    private void expect(ObjectNode line) {
        load.model().put(entityOf(line), (ObjectNode) line.get("state"));
    }

    private static String entityOf(JsonNode line) {
        return "order/" + line.get("key").asText();
    }

    /** The rebuilt read model shows which events are still kept. */
    String erase() throws IOException {
        for (Node node : nodes.cluster.nodes()) {
            assertThat(filesWithSecret(node.dataDirectory())).isNotEmpty();
        }
        database.login().run("ANALYZE");
        assertThat(database.tablesWith(SECRET)).contains("customers", "orders", "orders_history");
        if (ledger.isDown()) load.complete(Command.note(OPEN, "waits", List.of(SECRET), 2));
        nodes.run("entity", "delete", "order", PAID);
        List<String> entities = load.model().erase(PERSON);
        List<ObjectNode> lines = entities.stream().map(OrdersData::lineOf).toList();
        String[] erase = {"erase", "order", "--jsonl", "--file=" + write("erased", lines)};
        if (ledger.isDown()) {
            assertIncomplete(nodes.launch(erase));
            ledger.comeUp();
        }
        nodes.run(erase);
        assertErased();
        ledger.rebuild();
        load.complete(NOTE);
        return entities.toString();
    }

    /** An erasure drops no event that waits for the consumer. */
    private static void assertIncomplete(NodeProcess erasure) {
        int code = erasure.exitCode(TestCluster.FORMING);
        assertThat(code).as("%s %s", erasure.output(), erasure.errorOutput()).isEqualTo(INCOMPLETE);
        assertThat(erasure.output()).anyMatch(line -> line.contains(Ledger.NAME));
    }

    /** What the handlers of outboxes have written remains, and so do its samples. */
    private void assertErased() throws IOException {
        for (Node node : nodes.cluster.nodes()) {
            assertThat(filesWithSecret(node.dataDirectory()))
                    .as("files after an erasure")
                    .isEmpty();
        }
        assertThat(database.tablesWith(SECRET)).as("tables after an erasure").isEmpty();
        assertThat(database.tablesWith(PERSON + "-"))
                .as("tables with an erased key")
                .isSubsetOf("payments", "parcels", Ledger.NAME, "pg_stats");
    }

    private static ObjectNode lineOf(String entity) {
        String[] id = entity.split("/", -1);
        return JSON.createObjectNode().put("kind", id[0]).put("key", id[1]);
    }

    private String write(String name, List<?> lines) {
        Path file = nodes.cluster.directory().resolve(name + ".jsonl");
        try {
            return Files.write(file, lines.stream().map(String::valueOf).toList()).toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> read(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<ObjectNode> parse(List<String> lines) {
        try {
            return JSON.readerFor(ObjectNode.class)
                    .<ObjectNode>readValues(String.join("\n", lines))
                    .readAll();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
