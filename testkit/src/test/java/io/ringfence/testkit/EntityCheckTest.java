package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Order.Status;
import io.ringfence.entity.Entity;
import io.ringfence.machines.Suite.State;
import io.ringfence.testkit.Cards.Load;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class EntityCheckTest {
    private static final EntityCheck SHOP =
            MachineCheck.ofEntities(Shop.Stock::new, Order::new)
                    .commands(EntityCheckTest::any)
                    .seeds(1);

    private static Object any(RandomGenerator random) {
        String order = "o" + random.nextInt(9);
        return switch (random.nextInt(4)) {
            case 0 -> new Shop.Stock.Add("tea", 1);
            case 1 -> new Order.Place(order, "tea", 2);
            case 2 -> new Order.Expire(order, 500);
            default -> new Order.Close(order);
        };
    }

    private static void assertFails(EntityCheck check, String... words) {
        assertThatThrownBy(check::run)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(words)
                .hasMessageNotContainingAny("[B@", "EntityMap", "EntityEvent");
    }

    private static EntityCheck check(Entity<?, Load, ?, ?> kind) {
        return MachineCheck.ofEntities(() -> kind).commands(Cards::any).seeds(1);
    }

    @Test
    void correctKindsPassAndNoMessageIsInFlightForAnInvariant() {
        Set<Status> seen = EnumSet.noneOf(Status.class);
        SHOP.invariant(
                        all -> {
                            all.states(Order.class)
                                    .values()
                                    .forEach(order -> seen.add(order.status()));
                            return all.state(Shop.Stock.class, "tea") >= 0;
                        })
                .requireAllKinds()
                .run();
        assertThat(seen).containsExactly(Status.FILLED, Status.REFUSED, Status.EXPIRED);
    }

    @Test
    void aBrokenInvariantShowsTheStatesAndTheSteps() {
        assertFails(
                SHOP.invariant(all -> all.states(Order.class).isEmpty()).invariant(all -> true),
                "the invariant holds",
                "=State[status=",
                "message Move[order=",
                "-Dringfence.seed=1");
    }

    @Test
    void unreachedCommandsOfAllKindsAreNamed() {
        assertFails(
                SHOP.commands(
                                (all, random) ->
                                        new Order.Close("o" + all.states(Order.class).size()))
                        .requireAllKinds(),
                "Expire",
                "Take",
                "Counted");
    }

    @Test
    void aSentCommandThatNoKindTakesIsFound() {
        assertFails(
                MachineCheck.ofEntities(Order::new)
                        .commands(random -> new Order.Place("o", "tea", 1)),
                "no kind of entity takes",
                "Stock$Take",
                "Place[order=o");
    }

    @Test
    void aMessageThatThrowsIsFound() {
        assertFails(
                SHOP.commands(random -> new Order.Place("o", "tea", -1)),
                "no message throws",
                "Take[article=tea, items=-1");
    }

    private static final class Forgetful extends Cards.First {
        @Override
        public Decision<Load, Long> decide(State state, Context context, Load command) {
            return Decision.schedule("expiry", context.time().plus(Duration.ofDays(30))).reply(0L);
        }
    }

    @Test
    void aTimerWithoutOnTimerIsFoundAlsoBehindEarlierTimers() {
        assertFails(
                check(new Forgetful()),
                "every timer fires",
                "#expiry",
                "does not override onTimer");
        assertFails(
                MachineCheck.ofEntities(Forgetful::new, Order::new)
                        .seeds(1)
                        .commands(
                                (all, random) ->
                                        all.timers(Order.class, "o").isEmpty()
                                                ? new Order.Expire("o", 1)
                                                : Cards.any(random)),
                "card/Card",
                "does not override onTimer");
    }

    /** Each pass through the constructor takes a fee from a large amount. */
    record Lossy(long cents) {
        Lossy {
            if (cents > 100) cents--;
        }
    }

    private record Losing(String role) implements Entity<Lossy, Load, Losing.Event, Lossy> {
        record Event(long cents, Lossy amount) {}

        @Override
        public String name() {
            return "losing";
        }

        @Override
        public String key(Load command) {
            return command.card();
        }

        @Override
        public Lossy empty() {
            return new Lossy(0);
        }

        @Override
        public Decision<Event, Lossy> decide(Lossy state, Context context, Load c) {
            return Decision.persist(
                    new Event(c.cents(), in("event", c.cents())), in("reply", c.cents()));
        }

        @Override
        public Lossy apply(Lossy state, Event event) {
            return in("state", event.cents());
        }

        private Lossy in(String place, long cents) {
            return new Lossy(place.equals(role) ? cents : 0);
        }
    }

    @Test
    void aValueThatIsNotReadBackIsFoundAlsoIfTheGeneratorLacksIt() {
        for (String role : List.of("state", "event", "reply")) {
            EntityCheck check = check(new Losing(role));
            assertFails(
                    check.commands(random -> new Load("a", 500, null)),
                    "the " + role,
                    "499",
                    "498",
                    "Load[card=a");
            assertFails(
                    check.commands(random -> new Load("a", 5, "")),
                    role,
                    "varied command",
                    "cents");
        }
    }
}
