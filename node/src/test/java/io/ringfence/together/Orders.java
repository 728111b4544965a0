package io.ringfence.together;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.ReplicaHost;
import io.ringfence.api.Outcome;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Order.Status;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.EntityClient;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Places orders in a group of entities beside the jobs, and waits until each is filled. Each order
 * takes one item of the same stock. For one thread, except for the handler.
 */
final class Orders {
    private static final Duration PATIENT = Duration.ofHours(1);
    private static final long ITEMS = 1_000_000;

    /** By the number of the order. */
    private final List<CompletableFuture<Outcome<Order.State>>> waits = new ArrayList<>();

    private final Set<String> published = ConcurrentHashMap.newKeySet();
    private EntityClient<Order.State, Order.Command, Status> orders;
    private EntityClient<Long, Stock.Command, Long> stock;

    /** It hangs together with the outbox {@code SERIAL} of the jobs. */
    EntityOutbox<Order.Moved> outbox(Faults faults) {
        return EntityOutbox.each(
                "orders",
                Order.Moved.class,
                (order, next) -> {
                    faults.hangIn(Scenario.Way.SERIAL);
                    published.add(order);
                    return Optional.empty();
                });
    }

    void open(ReplicaHost<?, ?> host) {
        orders = host.entities(Order.class);
        stock = host.entities(Stock.class);
        done(stock.submit(new Stock.Add("tea", ITEMS), TIMEOUT));
    }

    /** Repeats each order at once, as the caller of an HTTP request may. */
    void place(int count) {
        for (int i = 0; i < count; i++) {
            Order.Place place = new Order.Place("o" + waits.size() / 2, "tea", 1);
            for (int copy = 0; copy < 2; copy++) {
                waits.add(
                        orders.submitAndAwait(
                                        place, PATIENT, order -> order.status() != Status.PLACED)
                                .toCompletableFuture());
            }
        }
    }

    /** Call it when the faults have ended. */
    void assertEachOrderWasFilledOnceOrRejected() {
        assertThat(waits).allMatch(CompletableFuture::isDone);
        long filled = 0;
        for (int n = 0; n < waits.size() / 2; n++) {
            Status status = done(orders.state("o" + n, TIMEOUT)).status();
            List<Outcome<Order.State>> both =
                    List.of(waits.get(2 * n).join(), waits.get(2 * n + 1).join());
            both.forEach(each -> assertAgrees(each, status));
            if (both.stream().allMatch(Outcome.Rejected.class::isInstance)) {
                assertThat(status).as("the order %s after %s", n, both).isEqualTo(Status.NONE);
            }
            assertThat(published.contains("o" + n)).isEqualTo(status == Status.FILLED);
            if (status == Status.FILLED) filled++;
        }
        assertThat(filled).isPositive();
        assertThat(done(stock.state("tea", TIMEOUT))).isEqualTo(ITEMS - filled);
    }

    /** No limit is a permanent failure, or that of a session. */
    private static void assertAgrees(Outcome<Order.State> outcome, Status status) {
        assertThat(status).isIn(Status.NONE, Status.FILLED);
        if (outcome instanceof Outcome.Rejected<Order.State> rejected) {
            assertThat(rejected.rejection()).isInstanceOf(Rejection.Overloaded.class);
        } else if (outcome instanceof Outcome.Done<Order.State> result) {
            assertThat(result.result().status()).isEqualTo(status).isEqualTo(Status.FILLED);
        }
    }
}
