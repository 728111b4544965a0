package io.ringfence.multijvm.orders;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.StreamSupport;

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

    /** A field of its status in all partitions, or -1 if one of them does not respond. */
    private long sum(String field) {
        JsonNode status = nodes.gateway().get("/v1/outboxes");
        if (!status.has("outboxes") || !status.path("unanswered").isEmpty()) return -1;
        return StreamSupport.stream(status.get("outboxes").spliterator(), false)
                .filter(outbox -> outbox.get("name").asText().equals(NAME))
                .mapToLong(outbox -> outbox.required(field).asLong())
                .sum();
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

    private String rewind(String to, long millis) {
        nodes.run("outbox", "rewind", NAME, "--to=" + to);
        database.login().run("DELETE FROM ledger WHERE millis >= " + millis);
        nodes.run("outbox", "accept", NAME);
        return "to " + to;
    }
}
