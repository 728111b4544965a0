package io.ringfence.api.internal.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.ringfence.api.HashTrieMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownJsonTest {
    private static final int SIZE = 100;
    private static final byte[] NO_PREFIX = {};
    private static final ThreadLocal<List<String>> CREATED =
            ThreadLocal.withInitial(ArrayList::new);

    record Line(String item, List<String> tags) {
        Line {
            CREATED.get().add(item);
        }

        static Line of(Object item) {
            return new Line("item-" + item, List.of("fragile"));
        }
    }

    record Order(List<Line> lines, int count) {
        Order {
            lines = List.copyOf(lines);
            if (lines.size() != count) throw new IllegalArgumentException("the count is wrong");
        }
    }

    record Shop(HashTrieMap<String, Order> orders, Map<String, Line> stock, Set<Line> wanted) {}

    private static <T> List<T> many(IntFunction<T> each) {
        return IntStream.range(0, SIZE).mapToObj(each).toList();
    }

    private static <T> JsonType<T> typeOf(Class<?> type) {
        return JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_EMPTY, type);
    }

    private static <T> KnownJson<T> known(T value) {
        JsonType<T> type = typeOf(value.getClass());
        return known(type, type.write(value));
    }

    private static <T> KnownJson<T> known(JsonType<T> type, byte[] json) {
        KnownJson<T> known = KnownJson.of(type, NO_PREFIX, json, type.read(json)).orElseThrow();
        known.prepareChange();
        return known;
    }

    /** Afterwards {@link #CREATED} has the lines that were read back. */
    private static <T> KnownJson<T> next(KnownJson<T> known, UnaryOperator<T> change) {
        T changed = change.apply(known.value());
        CREATED.get().clear();
        KnownJson<T> next = known.next(changed).orElseThrow();
        assertThat(next.bytes())
                .asString(UTF_8)
                .isEqualTo(new String(typeOf(changed.getClass()).write(changed), UTF_8));
        return next;
    }

    private static Shop shop() {
        Order order = new Order(many(Line::of), SIZE);
        Map<String, Line> stock = new HashMap<>();
        order.lines().forEach(line -> stock.put(line.item(), line));
        return new Shop(
                HashTrieMap.from(Map.of("a", order, "b", order, "c", order)),
                stock,
                Set.copyOf(order.lines()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, SIZE / 2, SIZE})
    void onlyNewElementsAreReadBack(int position) {
        KnownJson<Shop> known = known(shop());
        for (int round = 0; round < 3; round++) {
            Line added = Line.of(position + "-" + round);
            known =
                    next(
                            known,
                            shop -> {
                                List<Line> lines = new ArrayList<>(shop.orders().get("b").lines());
                                lines.add(position, added);
                                Map<String, Line> stock = new HashMap<>(shop.stock());
                                stock.put(added.item(), added);
                                Set<Line> wanted = new HashSet<>(shop.wanted());
                                wanted.add(added);
                                return new Shop(
                                        shop.orders().plus("b", new Order(lines, lines.size())),
                                        stock,
                                        wanted);
                            });

            assertThat(CREATED.get()).containsExactly(added.item(), added.item(), added.item());
            int[] copies = known.copies();
            int copied = IntStream.range(0, copies.length / 3).map(i -> copies[3 * i + 2]).sum();
            assertThat(known.bytes().length - copied).as("new bytes").isLessThan(300);
        }
    }

    record Members(Set<String> copied, Set<String> plain) {
        Members {
            copied = Set.copyOf(copied);
        }
    }

    @Test
    void anImmutableSetIsKeptOnlyWhereDecodingGivesOne() {
        Set<String> names = new HashSet<>(many(i -> "member-" + i));
        KnownJson<Members> known = known(new Members(names, names));
        names.add("another");
        Members changed = new Members(names, Set.copyOf(names));

        Members kept = next(known, any -> changed).value();

        assertThat(kept.copied()).isSameAs(changed.copied());
        assertThat(kept.plain().add("yet another")).isTrue();
    }

    static final class Box {
        int count;
        byte[] photo = {1};
        Line[] lines = {Line.of(0)};
    }

    record Shelf(List<Box> boxes) {}

    @Test
    void anElementThatIsChangedInPlaceIsWrittenAgain() {
        List<Consumer<Box>> changes =
                List.of(
                        box -> box.count++,
                        box -> box.photo[0]++,
                        box -> box.lines[0] = Line.of(1),
                        box -> box.lines[0].tags().set(0, "heavy"));
        KnownJson<Shelf> known = known(new Shelf(many(any -> new Box())));
        for (Consumer<Box> change : changes) {
            assertThat(known.isIntact()).isTrue();
            change.accept(known.value().boxes().get(SIZE / 2));
            assertThat(known.isIntact()).isFalse();

            known = next(known, UnaryOperator.identity());

            assertThat(CREATED.get()).as("the lines of one box").hasSize(2);
        }
    }

    @Test
    void aMutableElementThatOccursTwiceIsReadBackAsTwoObjects() {
        KnownJson<Shelf> known = known(new Shelf(many(any -> new Box())));
        known.value().boxes().add(known.value().boxes().get(0));

        List<Box> boxes = next(known, UnaryOperator.identity()).value().boxes();

        assertThat(boxes.get(SIZE)).isNotSameAs(boxes.get(0));
    }

    record Numbers(List<Object> all) {}

    @Test
    void aNewElementThatIsReadBackAsAnotherValueIsNotAccepted() {
        KnownJson<Numbers> known = known(new Numbers(many(i -> 1_000 + i)));
        List<Object> more = new ArrayList<>(known.value().all());
        more.add(5L);

        assertThat(known.next(new Numbers(more))).isEmpty();
    }

    @Test
    void nothingIsCopiedFromTheJsonOfAnotherRelease() {
        String earlier =
                "{\"count\":%d,\"lines\":[%s]}"
                        .formatted(
                                SIZE, String.join(",", many(i -> "{\"item\":\"a\",\"tags\":[]}")));
        KnownJson<Order> known = known(typeOf(Order.class), earlier.getBytes(UTF_8));

        KnownJson<Order> rewritten = next(known, UnaryOperator.identity());

        assertThat(rewritten.copies()).isEmpty();
        assertThat(next(rewritten, UnaryOperator.identity()).copies()).isNotEmpty();
    }

    record Chain(Chain inner, List<Line> lines) {}

    @Test
    void anElementIsNotCopiedToAnotherDepth() {
        KnownJson<Chain> known = known(new Chain(null, many(Line::of)));

        assertThat(next(known, chain -> new Chain(chain, List.of())).copies()).isEmpty();
    }

    record Filtered(
            @JsonInclude(
                            value = JsonInclude.Include.ALWAYS,
                            content = JsonInclude.Include.NON_EMPTY)
                    Map<Integer, String> texts) {}

    @Test
    void anEntryThatJacksonLeavesOutIsNotAccepted() {
        Map<Integer, String> texts = new HashMap<>();
        many(i -> texts.put(i, "text"));
        KnownJson<Filtered> known = known(new Filtered(texts));
        known.value().texts().put(SIZE, "");

        assertThat(known.next(known.value())).isEmpty();
    }

    record Counted(List<AtomicLong> counters) {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static final class Numbered {
        String name = "a";
    }

    record Graph(List<Numbered> nodes) {}

    static final class Cached {
        transient List<String> index = new ArrayList<>();
    }

    @Test
    void aValueWhoseChangesCannotBeFollowedIsNotKept() {
        for (Object value :
                List.of(
                        new Counted(List.of(new AtomicLong())),
                        new Graph(List.of(new Numbered())),
                        new Cached())) {
            JsonType<Object> type = typeOf(value.getClass());
            assertThat(KnownJson.of(type, NO_PREFIX, type.write(value), value))
                    .as("%s", value)
                    .isEmpty();
        }
    }
}
