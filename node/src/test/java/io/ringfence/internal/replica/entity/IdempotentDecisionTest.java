package io.ringfence.internal.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.Awaited;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Idempotent;
import io.ringfence.entity.internal.Repair;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedDemand;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IdempotentDecisionTest {
    private static final long DAY = Duration.ofDays(1).toMillis();

    record Tag(Set<String> tags) {}

    record Tags(Duration idempotencyWindow) implements Entity<Long, Tag, Long, Long> {
        @Override
        public String name() {
            return "tags";
        }

        @Override
        public String key(Tag command) {
            return "all";
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Long, Long> decide(Long count, Context context, Tag command) {
            return Decision.persist(1L, count + 1);
        }

        @Override
        public Long apply(Long count, Long event) {
            return count + event;
        }
    }

    private final EventSourcedMachine<EntityMap, Object, EntityEvent, EntityReply> machine =
            new EventSourcedMachine<>(
                    EntityMachine.of(
                            List.of(
                                    new Stock(),
                                    new Order(),
                                    new Tags(ChronoUnit.FOREVER.getDuration()))));
    private EntityMap entities =
            EntityMap.empty().logging(true, FeedDemand.NONE.of(List.of(), Feed.NONE));
    private EncodedDecision<EntityMap> last;
    private long steadyMillis = 1_000;
    private long stepsMillis;

    private EntityReply decide(Object command) {
        var codec = machine.codec();
        var context =
                new Context(
                        EntryId.of(1, 1), steadyMillis + stepsMillis, 1, steadyMillis, Map.of());
        last =
                machine.decide(
                        entities,
                        context,
                        codec.decodeCommand(codec.encodeCommand(command)),
                        machine.guard(true));
        entities = machine.fold(entities, machine.decode(last.events()));
        return codec.decodeReply(last.reply().toByteArray());
    }

    private Object submit(Object command, String key) {
        return ((EntityReply.Reply) decide(Idempotent.of(command, key))).value();
    }

    @Test
    void aRepeatGetsTheFirstReplyAndHasNoEffect() {
        submit(new Stock.Add("tea", 5), "j");
        assertThat(submit(new Stock.Take("tea", 2, "o"), "k")).isEqualTo(3L);
        assertThat(last.effects().sent()).hasSize(1);
        submit(new Stock.Add("tea", 7), "l");

        assertThat(submit(new Stock.Take("tea", 2, "o"), "k")).isEqualTo(3L);
        assertThat(last.events()).isEmpty();
        assertThat(last.effects().isEmpty()).isTrue();
    }

    @Test
    void aReplyWithoutEventsIsRememberedAndCreatesNoEntity() {
        EntityMap before = entities;
        assertThat(submit(new Stock.Take("tea", 2, "o"), "k")).isEqualTo(0L);
        assertThat(entities.from("")).isExhausted();
        assertThat(entities.hasDeleted(before)).isFalse();
        decide(new Stock.Add("tea", 5));

        assertThat(submit(new Stock.Take("tea", 2, "o"), "k")).isEqualTo(0L);
    }

    @Test
    void anotherCommandIsRejectedUnlessItIsForAnotherEntity() {
        submit(new Stock.Add("tea", 5), "k");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> submit(new Stock.Add("tea", 6), "k"))
                .withMessageContaining("already used for another command");
        assertThat(submit(new Stock.Add("rice", 6), "k")).isEqualTo(6L);
    }

    @Test
    void aRejectionLeavesTheKeyUnused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> submit(new Stock.Take("tea", -1, "o"), "k"));

        assertThat(submit(new Stock.Add("tea", 5), "k")).isEqualTo(5L);
    }

    @Test
    void aKeyLastsForItsWindowOfSteadyTime() {
        submit(new Stock.Add("tea", 5), "k");
        stepsMillis = 7 * DAY;
        steadyMillis += DAY - 1;
        assertThat(submit(new Stock.Add("tea", 5), "k")).isEqualTo(5L);

        steadyMillis++;
        assertThat(submit(new Stock.Add("tea", 5), "k")).isEqualTo(10L);
        assertThat(submit(new Stock.Add("tea", 5), "k")).isEqualTo(10L);
    }

    @Test
    void aKindChoosesItsWindow() {
        submit(new Tag(Set.of("a", "b", "c")), "k");
        steadyMillis += 100_000 * DAY;

        assertThat(submit(new Tag(Set.of("c", "b", "a")), "k")).isEqualTo(1L);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EntityMachine.of(List.of(new Tags(Duration.ZERO))))
                .withMessageContaining("idempotencyWindow() of the kind tags");
    }

    @Test
    void aKeyOutlastsTheDeletionOfItsEntity() {
        submit(new Order.Place("o", "tea", 1), "place");
        submit(new Order.Close("o"), "close");

        assertThat(submit(new Order.Place("o", "tea", 1), "place")).isEqualTo(Order.Status.PLACED);
        assertThat(submit(new Order.Close("o"), "close")).isEqualTo(Order.Status.CLOSED);
        assertThat(entities.from("")).isExhausted();
    }

    /** The entry of a repeat would take the reply past the erasure's purge, unnoticed. */
    @Test
    void anErasedReplyIsNotRepeatedEvenBeforeThePurge() {
        decide(new Stock.Add("tea", 2));
        submit(new Stock.Add("tea", 5), "k");
        decide(new Repair.Erase("stock/tea"));
        steadyMillis++;

        assertThat(submit(new Stock.Add("tea", 5), "k")).isEqualTo(5L);
        assertThat(submit(new Stock.Add("tea", 5), "k")).isEqualTo(5L);
    }

    @Test
    void aRepeatedWaitGetsTheFirstReplyAndTheCurrentState() {
        submit(new Stock.Add("tea", 5), "k");
        decide(new Stock.Add("tea", 2));

        var both =
                (EntityReply.Unchanged)
                        decide(new Awaited(Idempotent.of(new Stock.Add("tea", 5), "k")));
        assertThat(both.reply().value()).isEqualTo(5L);
        assertThat(both.state().json()).asString().isEqualTo("7");
    }

    /** Another hash or digest would apply a repeat again, or reject it, after an upgrade. */
    @Test
    void theRecordHasTheBytesOfItsDataFormat() {
        submit(new Stock.Add("tea", 5), "k");

        assertThat(HexFormat.of().formatHex(last.events().get(0).toByteArray()))
                .endsWith(
                        "4b10397477514e4c435433586e5275573879"
                                + "00000000000003e80000000005265fe8"
                                + "b6d00678eba43d13"
                                + "35");
    }

    @Test
    void aKeyWaitsForItsDataFormat() {
        entities = EntityMap.empty();

        assertThatThrownBy(() -> submit(new Stock.Add("tea", 5), "k"))
                .isInstanceOf(AwaitsUpgrade.class)
                .hasMessageContaining("data format 6");
    }
}
