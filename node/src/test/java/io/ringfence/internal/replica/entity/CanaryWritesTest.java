package io.ringfence.internal.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.entity.Entity;
import io.ringfence.entity.Migration;
import io.ringfence.entity.internal.GivenState;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.Repair.Replaces;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the previous release reads after a release with a migration has written beside it. */
class CanaryWritesTest {
    private static final Context CONTEXT = new Context(EntryId.of(1, 1), 0, 1, 0, Map.of());
    private static final String ID = "shop/ann";

    record Write(boolean deletes) {}

    /** Each command and each timer stores {@link #next}. */
    private abstract static class Shop<S> implements Entity<S, Write, Integer, Void> {
        private final S empty;
        private Migration<S> migration = Entity.super.migration();
        private S next;

        Shop(S empty) {
            this.empty = empty;
            this.next = empty;
        }

        @Override
        public String name() {
            return "shop";
        }

        @Override
        public String key(Write command) {
            return "ann";
        }

        @Override
        public S empty() {
            return empty;
        }

        @Override
        public Migration<S> migration() {
            return migration;
        }

        @Override
        public Decision<Integer, Void> decide(S state, Context context, Write command) {
            return command.deletes() ? delete().reply(null) : Decision.persist(1, null);
        }

        @Override
        public Decision<Integer, Void> onTimer(S state, Context context, String key, String name) {
            return Decision.persist(1, null);
        }

        @Override
        public S apply(S state, Integer event) {
            return next;
        }
    }

    /** An entity that the previous release has written, under a leader of the next. */
    private static final class Canary<F, S> {
        private final Shop<F> previous;
        private final Shop<S> release;
        private final EntityMachine leader;
        private EntityMap entities = EntityMap.empty();

        Canary(Shop<F> previous, Shop<S> release, Migration<S> migration) {
            this.previous = previous;
            this.release = release;
            release.migration = migration;
            EntityMachine before = EntityMachine.of(List.of(previous));
            leader =
                    EntityMachine.of(List.of(release))
                            .readBy(
                                    new TypeReaders(
                                            List.of(before.types().shape()), "", List.of()));
            commit(before.decide(entities, CONTEXT, new Write(false)));
        }

        F commit(Decision<EntityEvent, ?> decision) {
            for (EntityEvent event : decision.events()) entities = event.applyTo(entities);
            return Kind.of(previous).state(ID, StoredEntity.of(entities.get(ID)).state());
        }

        F submit(Object command) {
            return commit(leader.decide(entities, CONTEXT, command));
        }

        F write(S state) {
            release.next = state;
            return submit(new Write(false));
        }

        void assertWaits(S state) {
            assertThatThrownBy(() -> write(state)).isInstanceOf(AwaitsUpgrade.class);
        }
    }

    record Named(String name, String fax) {}

    record Split(String first, String last) {}

    private static Migration<Split> splitting() {
        return Migration.from(Named.class)
                .to(
                        Split.class,
                        old -> new Split(old.name().split(" ", 2)[0], old.name().split(" ", 2)[1]),
                        now -> new Named(now.first() + " " + now.last(), null));
    }

    private static Canary<Named, Split> ann() {
        return new Canary<>(
                new Shop<Named>(new Named("Ann Lee", "030 \"1\" ü\uD800")) {},
                new Shop<Split>(new Split("", "")) {},
                splitting());
    }

    @Test
    void aDroppedFieldOutlastsCommandsAndTimers() {
        var entity = ann();
        String fax = entity.previous.empty().fax();

        assertThat(entity.write(new Split("Ann", "Roe"))).isEqualTo(new Named("Ann Roe", fax));
        assertThat(entity.write(new Split("Änne", "Roe"))).isEqualTo(new Named("Änne Roe", fax));
        entity.release.next = new Split("Ann", "Poe");
        String timer = EntityIds.timer(ID, "due");
        assertThat(entity.commit(entity.leader.onTimer(entity.entities, CONTEXT, timer)))
                .isEqualTo(new Named("Ann Poe", fax));
        entity.assertWaits(new Split("Mary Ann", "Lee"));
    }

    private static Repair replacing(String json, int revision) {
        return new Repair.Replace(ID, new GivenState(json, revision, false), "");
    }

    @Test
    void aRepairKeepsADroppedFieldUnlessItNamesTheFormerRevision() {
        var entity = ann();
        String json = "{\"first\":\"Eve\",\"last\":\"Roe\"}";
        var state = Optional.of(new GivenState(json, 2, true));

        assertThat(
                        entity.submit(
                                new Repair.Import(
                                        ID, state, Optional.empty(), Replaces.ALWAYS, "", 0)))
                .isEqualTo(new Named("Eve Roe", entity.previous.empty().fax()));
        assertThat(entity.submit(replacing("{\"name\":\"Ann Lee\"}", 1)).fax()).isNull();
    }

    @Test
    void aRepairOfAFailingMigrationKeepsADroppedField() {
        var entity =
                new Canary<>(
                        new Shop<Named>(new Named("Cher", "030")) {},
                        new Shop<Split>(new Split("", "")) {},
                        splitting());

        assertThat(entity.submit(replacing("{\"first\":\"Cher\",\"last\":\"X\"}", 2)))
                .isEqualTo(new Named("Cher X", "030"));
    }

    @Test
    void aRecreatedEntityGetsNothingBack() {
        var entity = ann();
        entity.submit(new Write(true));
        assertThat(entity.write(new Split("Ann", "Lee"))).isEqualTo(new Named("Ann Lee", null));
    }

    @Test
    void severalStepsOfOneReleaseKeepWhatEachDrops() {
        var entity =
                new Canary<>(
                        new Shop<Named>(new Named("Ann Lee", "030")) {},
                        new Shop<String>("") {},
                        splitting().to(String.class, Split::first, name -> new Split(name, "?")));

        assertThat(entity.write("Ann")).isEqualTo(new Named("Ann Lee", "030"));
        assertThat(entity.write("Eve").fax()).isEqualTo("030");
    }

    @Test
    void aMemberBehindTheStoredRevisionDoesNotLoseItsFields() {
        Migration<Named> noting =
                Migration.from(String.class)
                        .to(Named.class, name -> new Named(name, "030"), Named::name);
        Shop<Named> active = new Shop<Named>(new Named("Ann Lee", "040")) {};
        active.migration = noting;
        Shop<String> canary = new Shop<String>("") {};
        canary.migration = noting.to(String.class, Named::name, name -> new Named(name, null));
        byte[] stored = Kind.of(active).states().write(ID, active.empty(), 2);

        assertThatThrownBy(() -> Kind.of(canary).states().write(ID, "Ann Roe", 1, stored))
                .isInstanceOf(AwaitsUpgrade.class);
    }

    enum Tier {
        BASIC,
        SILVER,
        GOLD
    }

    record Account(long cents, String mail, Tier tier, BigDecimal rate, int visits) {}

    record Rounded(long euros, String mail, boolean premium, int visits) {}

    @Test
    void aLossyConversionChangesOnlyWhatTheWriteChanges() {
        BigDecimal rate = new BigDecimal("1.10");
        var entity =
                new Canary<>(
                        new Shop<Account>(new Account(1250, " Ann@X ", Tier.GOLD, rate, 0)) {},
                        new Shop<Rounded>(new Rounded(0, "", false, 0)) {},
                        Migration.from(Account.class)
                                .to(
                                        Rounded.class,
                                        old ->
                                                new Rounded(
                                                        old.cents() / 100,
                                                        lower(old.mail()),
                                                        old.tier() != Tier.BASIC,
                                                        old.visits()),
                                        now ->
                                                new Account(
                                                        now.euros() * 100,
                                                        now.mail(),
                                                        now.premium() ? Tier.SILVER : Tier.BASIC,
                                                        null,
                                                        now.visits())));

        assertThat(entity.write(new Rounded(12, "ann@x", true, 1)))
                .isEqualTo(new Account(1250, " Ann@X ", Tier.GOLD, rate, 1));
        assertThat(entity.write(new Rounded(20, "ann@x", false, 1)))
                .isEqualTo(new Account(2000, " Ann@X ", Tier.BASIC, rate, 1));
    }

    private static String lower(String text) {
        return text.strip().toLowerCase(Locale.ROOT);
    }

    record Parts(String street, String number, long net, long tax, String name, String nick) {}

    record Joined(String address, long gross, String shown) {}

    @Test
    void aWriteReplacesTheFieldsThatAreJoinedButNoneThatIsDropped() {
        var entity =
                new Canary<>(
                        new Shop<Parts>(new Parts("Elm", " 1", 100, 19, "Ann", "Al")) {},
                        new Shop<Joined>(new Joined("", 0, "")) {},
                        Migration.from(Parts.class)
                                .to(
                                        Joined.class,
                                        old ->
                                                new Joined(
                                                        old.street() + old.number(),
                                                        old.net() + old.tax(),
                                                        old.name().isEmpty()
                                                                ? old.nick()
                                                                : old.name()),
                                        now ->
                                                new Parts(
                                                        now.address(),
                                                        "",
                                                        now.gross(),
                                                        0,
                                                        now.shown(),
                                                        "")));

        assertThat(entity.write(new Joined("Oak 2", 119, "Ann")))
                .isEqualTo(new Parts("Oak 2", "", 100, 19, "Ann", "Al"));
        assertThat(entity.write(new Joined("Oak 2", 200, "Ann")))
                .isEqualTo(new Parts("Oak 2", "", 200, 0, "Ann", "Al"));
        entity.assertWaits(new Joined("Oak 2", 200, ""));
    }

    sealed interface Item {}

    record Line(String sku, int pieces, String note) implements Item {}

    record Gift(String sku, int pieces, String note) implements Item {}

    /** The next release has the same class without the notes, and without lines of 0 pieces. */
    record Cart(List<Line> open, List<Line> done, Map<String, Line> bins, Optional<Item> last) {
        static Cart of(Line... open) {
            return new Cart(List.of(open), List.of(), Map.of(), Optional.empty());
        }

        Cart converted() {
            Map<String, Line> bare = new HashMap<>();
            bins.forEach((bin, line) -> bare.put(lower(bin), bare(line)));
            return new Cart(bare(open), bare(done), bare, last.map(CanaryWritesTest::bare));
        }
    }

    private static Line bare(Line line) {
        return line(line.sku(), line.pieces());
    }

    private static Item bare(Item item) {
        if (item instanceof Sample) return item;
        return item instanceof Gift gift
                ? new Gift(gift.sku(), gift.pieces(), null)
                : bare((Line) item);
    }

    private static List<Line> bare(List<Line> lines) {
        return lines.stream()
                .filter(line -> line.pieces() > 0)
                .map(CanaryWritesTest::bare)
                .toList();
    }

    private static Line line(String sku, int pieces) {
        return new Line(sku, pieces, null);
    }

    private static Line noted(String sku, int pieces) {
        return new Line(sku, pieces, "of " + sku);
    }

    private static Canary<Cart, Cart> cart(Cart stored, UnaryOperator<Cart> forward) {
        return new Canary<>(
                new Shop<Cart>(stored) {},
                new Shop<Cart>(Cart.of()) {},
                Migration.from(Cart.class).to(Cart.class, forward, same -> same));
    }

    private static Canary<Cart, Cart> cart(Cart stored) {
        return cart(stored, Cart::converted);
    }

    @Test
    void anElementKeepsItsOwnValuesThroughRandomWrites() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            List<Line> open = new ArrayList<>();
            for (int i = 0; i < 6; i++) open.add(noted("old" + i, 1));
            List<Line> done = new ArrayList<>();
            var entity = cart(Cart.of(open.toArray(Line[]::new)));
            for (int step = 0; step < 15 && !open.isEmpty(); step++) {
                int at = random.nextInt(open.size());
                Line one = open.get(at);
                if (random.nextBoolean()) {
                    open.set(at, new Line(one.sku(), one.pieces() + 1, one.note()));
                }
                switch (random.nextInt(5)) {
                    case 0 -> open.add(random.nextInt(open.size() + 1), line("new" + step, 1));
                    case 1 -> open.remove(random.nextInt(open.size()));
                    case 2 -> done.add(open.remove(at));
                    case 3 -> Collections.shuffle(open, random);
                    default -> Collections.shuffle(done, random);
                }
                Cart wanted = new Cart(open, done, Map.of(), Optional.empty());
                assertThat(entity.write(wanted.converted())).as("seed %d", seed).isEqualTo(wanted);
            }
        }
    }

    @Test
    void aNewElementGetsNothingFromARemovedOne() {
        Cart stored = Cart.of(noted("tea", 1), noted("rum", 1));
        assertThat(cart(stored).write(Cart.of(line("rum", 1), line("gin", 1))))
                .isEqualTo(Cart.of(noted("rum", 1), line("gin", 1)));
        assertThat(cart(stored).write(Cart.of(line("gin", 2), line("rum", 1))))
                .isEqualTo(Cart.of(line("gin", 2), noted("rum", 1)));
        assertThat(cart(stored).write(Cart.of(line("tea", 1), line("rum", 1), line("tea", 1))))
                .isEqualTo(Cart.of(noted("tea", 1), noted("rum", 1), line("tea", 1)));
    }

    @Test
    void aWriteWaitsIfItDoesNotShowWhichElementRemains() {
        cart(Cart.of(noted("tea", 1))).assertWaits(Cart.of(line("green tea", 1)));
        var twins = cart(Cart.of(noted("tea", 1), line("tea", 1)));
        twins.assertWaits(Cart.of(line("tea", 1)));
        assertThat(twins.write(Cart.of(line("tea", 2), line("tea", 1))))
                .isEqualTo(Cart.of(noted("tea", 2), line("tea", 1)));
    }

    private static Cart large(IntFunction<Line> line) {
        return Cart.of(IntStream.range(0, 1000).mapToObj(line).toArray(Line[]::new));
    }

    @Test
    void aLargeListIsReplacedUnlessANewElementResemblesARemovedOne() {
        var entity = cart(large(i -> noted("old" + i, 1)));
        Cart others = large(i -> line("new" + i, 2));

        entity.assertWaits(large(i -> line("new" + i, i == 700 ? 1 : 2)));
        assertThat(entity.write(others)).isEqualTo(others);
    }

    @Test
    void aWriteThatWaitsDoesNotConvertTheStateForEachElement() {
        AtomicInteger conversions = new AtomicInteger();
        UnaryOperator<Cart> counting =
                old -> {
                    conversions.incrementAndGet();
                    return old.converted();
                };

        // The conversion would drop the line of 0 pieces.
        cart(large(i -> noted("tea" + i, 1)), counting)
                .assertWaits(large(i -> line("tea" + i, i == 0 ? 0 : 2)));
        assertThat(conversions).hasValueLessThan(12);
    }

    @Test
    void aConversionThatFiltersAndSortsLeavesTheStoredListAsItIs() {
        UnaryOperator<Cart> sorting =
                old ->
                        Cart.of(
                                bare(old.open()).stream()
                                        .sorted(Comparator.comparing(Line::sku))
                                        .toArray(Line[]::new));
        var entity = cart(Cart.of(noted("tea", 1), noted("ale", 0), noted("rum", 1)), sorting);

        assertThat(entity.write(Cart.of(line("gin", 1), line("rum", 2), line("tea", 1))))
                .isEqualTo(
                        Cart.of(noted("tea", 1), noted("ale", 0), noted("rum", 2), line("gin", 1)));
    }

    @Test
    void theElementsThatAConversionHidesOutlastAnEmptyList() {
        var entity = cart(Cart.of(noted("ale", 0), noted("tea", 1)));

        assertThat(entity.write(Cart.of())).isEqualTo(Cart.of(noted("ale", 0)));
        assertThat(entity.write(Cart.of(line("gin", 1))))
                .isEqualTo(Cart.of(noted("ale", 0), line("gin", 1)));
    }

    record Sample(String sku) implements Item {}

    record Items(List<Item> items) {
        static Items of(Item... items) {
            return new Items(List.of(items));
        }
    }

    @Test
    void anotherSubtypeKeepsTheFieldsThatItHasToo() {
        UnaryOperator<Items> forward =
                old -> new Items(old.items().stream().map(CanaryWritesTest::bare).toList());
        var entity =
                new Canary<>(
                        new Shop<Items>(Items.of(noted("tea", 1), noted("rum", 1))) {},
                        new Shop<Items>(Items.of()) {},
                        Migration.from(Items.class).to(Items.class, forward, same -> same));

        assertThat(entity.write(Items.of(new Gift("tea", 1, null), new Sample("rum"))))
                .isEqualTo(Items.of(new Gift("tea", 1, "of tea"), new Sample("rum")));
    }

    private static Cart bins(Map<String, Line> bins, Item last) {
        return new Cart(List.of(), List.of(), bins, Optional.ofNullable(last));
    }

    @Test
    void mapsOptionalsAndSubtypesKeepTheirValues() {
        Gift gift = new Gift("pen", 1, "of pen");
        var stored = new TreeMap<>(Map.of("A", noted("tea", 1), "B", noted("rum", 1)));
        var entity = cart(bins(stored, gift));

        assertThat(
                        entity.write(
                                bins(
                                        Map.of("a", line("tea", 2), "c", line("gin", 1)),
                                        new Gift("pen", 2, null))))
                .isEqualTo(
                        bins(
                                Map.of("A", noted("tea", 2), "c", line("gin", 1)),
                                new Gift("pen", 2, "of pen")));
        entity.assertWaits(bins(Map.of("a", line("gin", 1), "c", line("tea", 2)), null));
        assertThat(entity.write(bins(Map.of("c", line("gin", 1)), line("tea", 2))))
                .isEqualTo(bins(Map.of("c", line("gin", 1)), noted("tea", 2)));
        assertThat(entity.write(bins(Map.of(), new Gift("tea", 2, null))))
                .isEqualTo(bins(Map.of(), new Gift("tea", 2, "of tea")));
    }

    record Pair(Line left, Line right) {}

    @Test
    void swappedFieldsTakeTheirValuesAlong() {
        Pair stored = new Pair(noted("tea", 1), line("rum", 1));
        var entity =
                new Canary<>(
                        new Shop<Pair>(stored) {},
                        new Shop<Pair>(stored) {},
                        Migration.from(Pair.class)
                                .to(
                                        Pair.class,
                                        old -> new Pair(bare(old.left()), bare(old.right())),
                                        same -> same));

        assertThat(entity.write(new Pair(line("rum", 1), line("tea", 1))))
                .isEqualTo(new Pair(line("rum", 1), noted("tea", 1)));
    }

    record Tags(Set<String> tags) {
        static Tags of(String... tags) {
            return new Tags(Set.of(tags));
        }
    }

    @Test
    void aSetKeepsItsSpelling() {
        UnaryOperator<Tags> lowering =
                old ->
                        new Tags(
                                old.tags().stream()
                                        .map(CanaryWritesTest::lower)
                                        .collect(Collectors.toSet()));
        var entity =
                new Canary<>(
                        new Shop<Tags>(Tags.of("Zoo", "art", "Öl", "Bar")) {},
                        new Shop<Tags>(Tags.of()) {},
                        Migration.from(Tags.class).to(Tags.class, lowering, same -> same));

        assertThat(entity.write(Tags.of("zoo", "art", "öl", "new")))
                .isEqualTo(Tags.of("Zoo", "art", "Öl", "new"));
    }
}
