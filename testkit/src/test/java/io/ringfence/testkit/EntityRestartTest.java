package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Order.Status;
import io.ringfence.entity.Entity;
import io.ringfence.outbox.EntityOutbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EntityRestartTest {
    private static final Map<String, Integer> PRICES = new HashMap<>();

    /** Wrongly takes its price from the catalogue, also when it is read from JSON. */
    record Line(String item, int cents) {
        Line {
            cents = PRICES.get(item);
        }
    }

    static final class Invoice implements Entity<List<Line>, String, Line, Integer> {
        @Override
        public String name() {
            return "invoice";
        }

        @Override
        public String key(String item) {
            return "i1";
        }

        @Override
        public List<Line> empty() {
            return List.of();
        }

        @Override
        public Decision<Line, Integer> decide(List<Line> lines, Context context, String item) {
            return Decision.persist(new Line(item, 0), lines.stream().mapToInt(Line::cents).sum());
        }

        @Override
        public List<Line> apply(List<Line> lines, Line line) {
            return Stream.concat(lines.stream(), Stream.of(line)).toList();
        }
    }

    /** Large enough to be kept decoded, so that a write reads back only its new line. */
    private static EntityRun hundredTeas() {
        PRICES.putAll(Map.of("tea", 1, "bag", 0));
        EntityRun run = MachineRun.entities(new Invoice());
        for (int i = 0; i < 100; i++) run.submit(Invoice.class, "tea");
        return run;
    }

    @Test
    void aRestartShowsAStateThatIsReadAsAnotherValue() {
        EntityRun run = hundredTeas();
        PRICES.put("tea", 2);

        assertThat(run.submit(Invoice.class, "bag")).isEqualTo(100);
        assertThat(run.restart().submit(Invoice.class, "bag")).isEqualTo(200);
    }

    @Test
    void aRestartNamesAStateThatCannotBeRead() {
        EntityRun run = hundredTeas();
        PRICES.remove("tea");

        assertThat(run.submit(Invoice.class, "bag")).isEqualTo(100);
        assertThatThrownBy(run::restart)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("cannot read the state", "invoice/i1");
    }

    @Test
    void timersMessagesOutboxesAndSequenceNumbersSurvive() throws Exception {
        EntityRun shop = MachineRun.entities(new Shop.Stock(), new Order());
        shop.submit(Shop.Stock.class, new Shop.Stock.Add("tea", 5));
        shop.submit(Order.class, new Order.Place("o1", "tea", 2));
        shop.submit(Order.class, new Order.Expire("o2", 1_000));

        shop.restart().deliverAll();
        shop.restart().advance(Duration.ofSeconds(1));
        List<String> moves = new ArrayList<>();
        shop.restart()
                .deliver(
                        EntityOutbox.each(
                                "orders",
                                Order.Moved.class,
                                (key, next) -> {
                                    moves.add(key + " " + next.sequence());
                                    return Optional.empty();
                                }));

        assertThat(shop.state(Shop.Stock.class, "tea")).isEqualTo(3);
        assertThat(shop.state(Order.class, "o2").status()).isEqualTo(Status.EXPIRED);
        assertThat(moves).containsExactlyInAnyOrder("o1 2", "o2 1");
    }
}
