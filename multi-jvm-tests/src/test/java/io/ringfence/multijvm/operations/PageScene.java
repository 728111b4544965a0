package io.ringfence.multijvm.operations;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;

import io.ringfence.Group;
import io.ringfence.ReadModel;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.Token;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A shop on four nodes in this JVM, with what the status page shows: partitions, entities, a table
 * with a history, and an outbox. The outbox gives up the orders whose keys start with {@code dead},
 * and retries those that start with {@code slow}, until they are {@link #accepted}.
 */
final class PageScene implements AutoCloseable {
    static final String TOKEN = "s3cret.token";
    static final Group<?, ?, ?> SHOP =
            Shop.group().withPartitions(2).withVoters("r1", "r2", "r3", "r4");

    final Set<String> accepted = ConcurrentHashMap.newKeySet();
    final Set<String> delivered = ConcurrentHashMap.newKeySet();
    final TestHosts hosts;
    final ReadModel model;

    PageScene(Path root) throws InterruptedException {
        hosts = new TestHosts(root, TestSettings.INSPECTED, List.of("r1"));
        model = new ReadModel(root.resolve("model"));
    }

    void start() {
        var stock =
                StateTable.of("stock", Stock.class, model.source())
                        .withHistory(Duration.ofDays(90));
        var policy =
                DeliveryPolicy.DEFAULT
                        .withBackoff(Duration.ofMillis(200), Duration.ofSeconds(1))
                        .withoutRetryOn(UnsupportedOperationException.class);
        var orders =
                EntityOutbox.each("orders", Order.Event.class, policy, (id, next) -> deliver(id));
        SHOP.voters().parallelStream()
                .map(
                        node ->
                                hosts.setup(node, SHOP)
                                        .withTable(SHOP, stock)
                                        .withOutbox(SHOP, orders))
                .forEach(hosts::start);
        TestHosts.awaitPreferredLeaders(hosts.host("r1"), SHOP);
    }

    private Optional<Object> deliver(String order) throws IOException {
        if (!accepted.contains(order)) {
            if (order.startsWith("dead")) {
                throw new UnsupportedOperationException("<b>no such mailbox");
            }
            if (order.startsWith("slow")) throw new IOException("the mail server is down");
        }
        delivered.add(order);
        return Optional.empty();
    }

    /** A further server of that node, which asks for {@link #TOKEN}. */
    OperatorHttp serve(String node) {
        return OperatorHttp.start(
                hosts.host(node), HttpListening.at("127.0.0.1", 0).withToken(Token.of(TOKEN)));
    }

    void submit(Stock.Command command) {
        done(hosts.host("r1").entities(Stock.class).submit(command, TIMEOUT));
    }

    void submit(Order.Command command) {
        done(hosts.host("r1").entities(Order.class).submit(command, TIMEOUT));
    }

    @Override
    public void close() {
        hosts.close();
        model.close();
    }
}
