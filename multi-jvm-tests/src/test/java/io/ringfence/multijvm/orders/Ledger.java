package io.ringfence.multijvm.orders;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The consumer that writes each event of an order to a read model, with its outages and rewinds.
 */
final class Ledger {
    /** Of the consumer, and of its table. */
    static final String NAME = "ledger";

    /** How many further steps an outage lasts, unless one of them needs the consumer. */
    static final int STEPS_DOWN = 3;

    private final OrdersCluster nodes;
    private final OrdersDatabase database;
    private final OrdersLoad load;

    /** Including the current one. */
    private int stepsDown;

    Ledger(OrdersCluster nodes, OrdersDatabase database, OrdersLoad load) {
        this.nodes = nodes;
        this.database = database;
        this.load = load;
    }

    boolean isDown() {
        return stepsDown > 0;
    }

    /** Its table refuses each row. The other handlers and the tables of states go on. */
    String goDown() {
        database.login().run("ALTER TABLE ledger ADD CONSTRAINT down CHECK (false) NOT VALID");
        stepsDown = 1 + STEPS_DOWN;
        nodes.cluster.await("the consumer fails", () -> sum("failures") > 0);
        load.awaitMore();
        nodes.compact();
        return sum("events") + " events wait";
    }

    void endStep() {
        if (stepsDown == 1) comeUp();
        if (isDown()) stepsDown--;
    }

    /** Ends an outage, if there is one, and waits until the backlog is delivered. */
    void comeUp() {
        if (!isDown()) return;
        stepsDown = 0;
        database.login().run("ALTER TABLE ledger DROP CONSTRAINT down");
        load.awaitMore();
        load.held(
                () -> nodes.cluster.await("the consumer has caught up", () -> sum("events") == 0));
    }

    private long sum(String field) {
        return statuses().stream().mapToLong(status -> status.required(field).asLong()).sum();
    }

    /** Waits until all partitions respond. */
    private List<JsonNode> statuses() {
        List<JsonNode> found = new ArrayList<>();
        nodes.cluster.await(
                "all partitions list their outboxes",
                () -> {
                    JsonNode list = nodes.gateway().get("/v1/outboxes");
                    if (!list.has("outboxes") || !list.path("unanswered").isEmpty()) return false;
                    list.get("outboxes").forEach(found::add);
                    return true;
                });
        return found.stream().filter(status -> status.get("name").asText().equals(NAME)).toList();
    }

    /** To the oldest event, or to the time of a delivered one. */
    String rewind(Random random) {
        String query = "SELECT millis FROM ledger ORDER BY millis";
        List<String> times = database.login().column(query);
        double share = random.nextDouble();
        if (random.nextInt(3) == 0 || times.isEmpty()) return rebuild();
        long millis = Long.parseLong(times.get((int) (share * times.size())));
        return rewind(Instant.ofEpochMilli(millis).toString(), millis);
    }

    String rebuild() {
        return rewind("oldest", 0);
    }

    /** The read model has events that the group has lost. The first rewind says what to do. */
    void rebuildAfterRestore() {
        nodes.cluster.await(
                "the consumer has stopped in all partitions",
                () ->
                        statuses().stream().filter(s -> s.hasNonNull("stopped")).count()
                                == nodes.partitions());
        NodeProcess first = nodes.launch("outbox", "rewind", NAME, "--to=oldest");
        assertThat(first.exitCode(TestCluster.FORMING)).isNotZero();
        assertThat(first.output() + " " + first.errorOutput())
                .contains("accept ledger, and rewind again");
        nodes.run("outbox", "accept", NAME);
        rebuild();
    }

    private String rewind(String to, long millis) {
        nodes.run("outbox", "rewind", NAME, "--to=" + to);
        database.login().run("DELETE FROM ledger WHERE millis >= " + millis);
        nodes.run("outbox", "accept", NAME);
        return "to " + to;
    }
}
