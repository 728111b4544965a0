package io.ringfence.internal.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.entity.Entity;
import io.ringfence.entity.Migration;
import io.ringfence.entity.internal.GivenState;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.context.TypeLimits;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.types.Rollback;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which releases the marks of a rewrite admit, and what a leader stores under them. */
class RewrittenKindsTest {
    private static final Context CONTEXT = new Context(EntryId.ZERO, 0, 1, 0, Map.of());

    record Stock(int items) {}

    record Take(String action) {}

    record Issue(String action) {}

    private abstract static class Kind<S, C> implements Entity<S, C, Integer, Void> {
        private final String name;
        private final S empty;
        private final Migration<S> migration;

        Kind(String name, S empty, Migration<S> migration) {
            this.name = name;
            this.empty = empty;
            this.migration = migration;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public String key(C command) {
            return "tea";
        }

        @Override
        public S empty() {
            return empty;
        }

        @Override
        public Migration<S> migration() {
            return migration == null ? Entity.super.migration() : migration;
        }

        @Override
        public Decision<Integer, Void> decide(S before, Context context, C command) {
            return switch (command instanceof Take take
                    ? take.action()
                    : ((Issue) command).action()) {
                case "write" -> Decision.persist(1, null);
                case "schedule" -> Decision.schedule("t", Instant.EPOCH).reply(null);
                case "send" -> send(new Issue("write")).reply(null);
                case "end" -> delete().persist(1, null);
                default -> Decision.reply(null);
            };
        }

        @Override
        public S apply(S before, Integer event) {
            return before;
        }
    }

    private static Entity<?, ?, ?, ?> stock(Migration<Stock> migration) {
        return new Kind<Stock, Take>("stock", new Stock(0), migration) {};
    }

    private static final Map<String, Entity<?, ?, ?, ?>> KINDS =
            Map.of(
                    "1", new Kind<Integer, Take>("stock", 0, null) {},
                    "1-2",
                            stock(
                                    Migration.from(Integer.class)
                                            .to(Stock.class, Stock::new, Stock::items)),
                    "2", stock(Migration.from(2, Stock.class)),
                    "3", stock(Migration.from(3, Stock.class)),
                    "2-3",
                            stock(
                                    Migration.from(2, Stock.class)
                                            .to(
                                                    Stock.class,
                                                    s -> new Stock(10 * s.items()),
                                                    s -> new Stock(s.items() / 10))),
                    "retyped",
                            stock(
                                    Migration.from(String.class)
                                            .to(Stock.class, n -> new Stock(1), s -> "")
                                            .to(Stock.class, s -> s, s -> s)),
                    "bare", stock(null),
                    "coupon", new Kind<Integer, Issue>("coupon", 0, null) {},
                    "coupon'", new Kind<String, Issue>("coupon", "", null) {});

    /** A release is the names of its kinds, with a plus between them. */
    private static EntityMachine release(String kinds) {
        List<Entity<?, ?, ?, ?>> all = new ArrayList<>();
        for (String each : kinds.split("\\+", -1)) all.add(KINDS.get(each));
        return EntityMachine.of(all);
    }

    /** The active shape after those releases and marks. */
    private static TypeShape after(String steps) {
        TypeShape active = TypeShape.NONE;
        for (String step : steps.split("; ", -1)) {
            if (step.contains(" ")) {
                active = KindMarks.of(active).after(KindMarks.Change.parse(step)).in(active);
            } else {
                assertThat(release(step).types().refusals(active)).as(step).isEmpty();
                active = TypeComparison.activated(release(step).types().shape(), active);
            }
        }
        return active;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    1; 1-2; REWRITTEN stock 2               | 2
                    1; 1-2; REWRITTEN stock 2               | 2-3
                    1; 1-2; REWRITTEN stock 2; 2            | 1-2
                    1; 1-2; REWRITTEN stock 2; 2; 1-2       | 2
                    1; 1-2; REWRITTEN stock 2; 1-2+coupon   | 2+coupon
                    2-3; REWRITTEN stock 3                  | 3
                    1+coupon; REMOVED coupon 7              | 1
                    1; 1+coupon; REMOVED coupon 7           | 1
                    1+coupon; REMOVED coupon 7              | 1+coupon'
                    1+coupon; REMOVED coupon 7; 1           | 1+coupon'
                    """)
    void aReleaseGoesForwardWithoutWhatNoDataHas(String history, String next) {
        TypeShape active = after(history);

        assertThat(release(next).types().refusals(active)).isEmpty();
        assertThat(Rollback.is(release(next).types().shape(), active)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1; 1-2                       | 2    | first run ringfence rewrite stock under
                    1; 1-2; FLOOR stock 2        | 2    | first run ringfence rewrite stock under
                    1                            | 2    | revision 1 of the state of stock was
                    1; 1-2; REWRITTEN stock 2    | 3    | revision 2 of the state of stock was
                    1; 1-2; FLOOR stock 2        | 1    | to revision 2, which this release lacks
                    1; 1-2; REWRITTEN stock 2; 2 | 1    | to revision 2, which this release lacks
                    1; 1-2; REWRITTEN stock 2    | bare | return Migration.from(2, State.class)
                    2                            | bare | Only the steps before the last can be
                    1+coupon                     | 1    | ringfence rewrite coupon --remove
                    1+coupon; CLOSED coupon 7    | 1    | ringfence rewrite coupon --remove
                    1+coupon; REMOVED coupon 7; REOPENED coupon 0 | 1 | rewrite coupon --remove
                    1+coupon; REMOVED coupon 7   | coupon | ringfence rewrite stock --remove
                    1; 1-2; REWRITTEN stock 2    | retyped | was changed from
                    """)
    void aReleaseThatLacksWhatDataMayHaveIsRefused(String history, String next, String advice) {
        assertThat(release(next).types().refusals(after(history)))
                .singleElement()
                .asString()
                .contains(advice);
    }

    @Test
    void aKindThatIsAddedAgainHasNoMarks() {
        assertThat(KindMarks.of(after("1+coupon; CLOSED coupon 7; REMOVED coupon 7; 1; 1+coupon")))
                .isEqualTo(KindMarks.NONE);
    }

    @Test
    void aPartitionKeepsItsOwnMarksWhenItFollowsItsGroup() {
        TypeShape group = after("1-2; REWRITTEN stock 2; 1-2+coupon");
        TypeShape own = after("1-2; FLOOR stock 2");

        assertThat(KindMarks.of(TypeComparison.followed(group, own))).isEqualTo(KindMarks.of(own));
    }

    private static TypeReaders readers(String history, String... members) {
        List<TypeShape> shapes = new ArrayList<>();
        for (String each : members) shapes.add(release(each).types().shape());
        return new TypeReaders(shapes, "", List.of(), KindMarks.of(after(history)));
    }

    private static EncodedDecision<EntityMap> decide(
            String release, TypeReaders readers, String stored, Object command) {
        var machine = new EventSourcedMachine<>(release(release).readBy(readers));
        EntityMap entities = machine.empty().with("stock/tea", Frames.join(Frames.bytes(stored)));
        return machine.decide(entities, CONTEXT, command, machine.guard(false));
    }

    private static String stored(EncodedDecision<EntityMap> decision) {
        return Frames.text(StoredEntity.of(decision.after(), "stock/tea").state());
    }

    @Test
    void noEarlierRevisionIsStoredOnceTheFloorIsSet() {
        Repair replace = new Repair.Replace("stock/tea", new GivenState("5", 1, false), "");
        assertThat(stored(decide("1-2", readers("1-2"), "4", replace))).isEqualTo("5");
        TypeReaders besideFirst = readers("1-2; FLOOR stock 2", "1");

        assertThat(stored(decide("1-2", besideFirst, "4", replace)))
                .isEqualTo("rev2 {\"items\":5}");
        assertThat(stored(decide("1-2", besideFirst, "4", new Take("write"))))
                .isEqualTo("rev2 {\"items\":4}");
    }

    @Test
    void aRewriteConvertsOnlyAStateBelowTheFloor() {
        TypeReaders readers = readers("1-2; FLOOR stock 2");
        Repair rewrite = new Repair.Rewrite("stock/tea");

        assertThat(stored(decide("1-2", readers, "4", rewrite))).isEqualTo("rev2 {\"items\":4}");
        assertThat(decide("2-3", readers, "rev2 {\"items\":4}", rewrite).events()).isEmpty();
        assertThat(decide("1-2", readers, "4", new Repair.Rewrite("stock/absent")).events())
                .isEmpty();
    }

    @Test
    void aReleaseThatStartsLaterNumbersItsStepsFromThere() {
        Take write = new Take("write");
        assertThat(stored(decide("2-3", readers("2"), "rev2 {\"items\":4}", write)))
                .isEqualTo("rev3 {\"items\":40}");
        assertThat(stored(decide("2-3", readers("2", "2"), "rev3 {\"items\":40}", write)))
                .isEqualTo("rev2 {\"items\":4}");
        assertThatThrownBy(() -> decide("2", readers("2"), "{\"items\":4}", write))
                .hasMessageContaining("revision 1 of stock, and needs an earlier release");
        assertThatThrownBy(() -> Migration.from(0, Stock.class)).hasMessageContaining("at least 1");
    }

    @ParameterizedTest
    @CsvSource({"write", "schedule", "end"})
    void nothingWaitsBesideAReleaseThatHasDroppedAStep(String action) {
        TypeReaders readers = readers("1-2; REWRITTEN stock 2", "2");
        EntityMachine leader = release("1-2");
        var limits = new TypeLimits(readers, leader.types().gate(readers.shapes()), false);

        var decision = decide("1-2", readers, "rev2 {\"items\":4}", new Take(action));

        assertThat(limits.of(decision, new EventSourcedMachine<>(leader))).isEmpty();
    }

    private static Optional<String> whyClosed(Object command) {
        TypeReaders readers = readers("1+coupon; CLOSED coupon 7");
        return WriteRules.of(release("1+coupon").kinds(), readers)
                .whyClosed(decide("1+coupon", readers, "4", command));
    }

    @Test
    void aClosedKindGetsNoStateTimerEventOrMessage() {
        assertThat(
                        List.of(
                                new Issue("write"),
                                new Issue("schedule"),
                                new Issue("end"),
                                new Take("send")))
                .allSatisfy(
                        each -> assertThat(whyClosed(each).orElse("")).contains("coupon --reopen"));
        assertThat(List.of(new Issue("read"), new Take("write"), new Repair.Erase("coupon/tea")))
                .allSatisfy(each -> assertThat(whyClosed(each)).isEmpty());
    }
}
