package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Order.Status;
import io.ringfence.outbox.EntityOutbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EntityRunTest {
    private final EntityRun shop = MachineRun.entities(new Shop.Stock(), new Order());

    @Test
    void aMessageStaysInFlightUntilItIsDelivered() {
        long items = shop.submit(Shop.Stock.class, new Shop.Stock.Add("tea", 5));
        Status status = shop.submit(Order.class, new Order.Place("o1", "tea", 2));
        assertThat(items).isEqualTo(5);
        assertThat(status).isEqualTo(Status.PLACED);
        assertThat(shop.inFlight()).containsExactly(new Shop.Stock.Take("tea", 2, "o1"));

        shop.deliverAll();

        assertThat(shop.states(Shop.Stock.class)).isEqualTo(Map.of("tea", 3L));
        assertThat(shop.events(Order.class, "o1"))
                .containsExactly(new Order.Placed("tea"), new Order.Moved(Status.FILLED));
        assertThat(shop.published("orders", Order.Moved.class))
                .containsExactly(new Order.Moved(Status.FILLED));
    }

    @Test
    void aScanPagesThroughThePrefixOfOneKind() {
        for (String key : List.of("a", "t/1", "t/2", "t/3", "u")) {
            shop.submit(Shop.Stock.class, new Shop.Stock.Add(key, 5));
        }
        shop.submit(Order.class, new Order.Expire("t/0", 1_000));

        assertThat(shop.scan(Shop.Stock.class, "t/", "", 2)).containsOnlyKeys("t/1", "t/2");
        assertThat(shop.scan(Shop.Stock.class, "t/", "t/2", 2)).isEqualTo(Map.of("t/3", 5L));
        assertThat(shop.count(Shop.Stock.class, "t/")).isEqualTo(3);
        assertThat(shop.count(Order.class, "")).isZero();
    }

    @Test
    void aTimerBelongsToItsEntityAndOvertakesMessages() {
        shop.submit(Order.class, new Order.Expire("o1", 1_000));
        assertThat(shop.states(Order.class)).isEmpty();
        shop.submit(Order.class, new Order.Place("o1", "tea", 2));
        assertThat(shop.timers(Order.class, "o1"))
                .isEqualTo(Map.of("expiry", shop.now().plusSeconds(1)));
        assertThat(shop.timers(Order.class, "o")).isEmpty();

        shop.advance(Duration.ofSeconds(1));

        assertThat(shop.state(Order.class, "o1").status()).isEqualTo(Status.EXPIRED);
        assertThat(shop.deliverOne()).contains(new Shop.Stock.Take("tea", 2, "o1"));
    }

    @Test
    void theCommandOfAHandlerReachesItsEntity() throws Exception {
        shop.submit(Order.class, new Order.Move("o1", Status.FILLED));
        shop.deliver(
                EntityOutbox.each(
                        "orders",
                        Order.Moved.class,
                        (key, next) -> Optional.of(new Order.Close(key))));
        assertThat(shop.states(Order.class)).isEmpty();
        assertThat(shop.state(Order.class, "o1")).isEqualTo(new Order().empty());
    }

    @Test
    void aConsumerGetsEachEventOnceWithItsSequenceNumber() throws Exception {
        List<String> seen = new ArrayList<>();
        var consumer =
                EntityOutbox.batches(
                                "all",
                                Order.Event.class,
                                batch ->
                                        batch.forEach(
                                                each ->
                                                        seen.add(
                                                                each.entityKey()
                                                                        + " "
                                                                        + each.sequence())))
                        .fromOldest();
        shop.submit(Order.class, new Order.Place("o1", "tea", 2));
        shop.deliver(consumer);
        shop.submit(Order.class, new Order.Close("o1"));
        shop.submit(Order.class, new Order.Move("o1", Status.FILLED));
        shop.deliver(consumer);

        assertThat(seen).containsExactly("o1 1", "o1 2", "o1 3");
    }

    @Test
    void theSeedChoosesWhichOrderGetsTheLastItem() {
        assertThat(Stream.of(1, 2, 3, 4, 5, 6, 7, 8).map(EntityRunTest::race))
                .contains(Status.FILLED, Status.REFUSED);
    }

    private static Status race(int seed) {
        EntityRun run = MachineRun.entities(new Shop.Stock(), new Order()).reorder(seed);
        run.submit(Shop.Stock.class, new Shop.Stock.Add("tea", 1));
        run.submit(Order.class, new Order.Place("o1", "tea", 1));
        run.submit(Order.class, new Order.Place("o2", "tea", 1));
        run.deliverAll();
        return run.state(Order.class, "o1").status();
    }

    @Test
    void anIdempotencyKeyGetsTheFirstReplyForADay() {
        var five = new Shop.Stock.Add("tea", 5);
        assertThat(shop.submit(Shop.Stock.class, five, "k1")).isEqualTo(5);
        assertThat(shop.submit(Shop.Stock.class, five, "k2")).isEqualTo(10);
        assertThatThrownBy(() -> shop.submit(Shop.Stock.class, new Shop.Stock.Add("tea", 6), "k1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("already used for another command");

        shop.restart().advance(Duration.ofDays(1).minusMillis(1));
        assertThat(shop.submit(Shop.Stock.class, five, "k1")).isEqualTo(5);
        assertThat(shop.states(Shop.Stock.class)).isEqualTo(Map.of("tea", 10L));
        assertThat(shop.events(Shop.Stock.class, "tea")).hasSize(2);

        shop.advance(Duration.ofMillis(1));
        assertThat(shop.submit(Shop.Stock.class, five, "k1")).isEqualTo(15);
    }

    @Test
    void aMissingKindIsNamed() {
        assertThatThrownBy(() -> MachineRun.entities(new Order()).states(Shop.Stock.class))
                .hasMessageContainingAll("Shop$Stock", "which are order");
    }
}
