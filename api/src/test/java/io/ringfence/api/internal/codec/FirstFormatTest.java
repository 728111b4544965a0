package io.ringfence.api.internal.codec;

import static io.ringfence.api.internal.codec.Samples.bytes;
import static io.ringfence.api.internal.codec.Samples.json;
import static io.ringfence.api.internal.codec.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventCodec;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.codec.Samples.Guest;
import io.ringfence.api.internal.codec.Samples.GuestId;
import io.ringfence.api.internal.codec.Samples.Operator;
import io.ringfence.api.internal.codec.Samples.Pair;
import io.ringfence.api.internal.codec.Samples.Seat;
import io.ringfence.internal.legacy.FirstJson;
import io.ringfence.internal.legacy.OldFormats;
import io.ringfence.internal.legacy.OldReplay;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pcollections.PSet;

/** The expected texts and numbers are those of the builds that know only the first data format. */
class FirstFormatTest {
    record Held(Map<String, Double> prices, Set<String> names, int count, List<String> none) {}

    private static Held held(String... names) {
        Map<String, Double> prices = new LinkedHashMap<>();
        Stream.of(names).forEach(name -> prices.put(name, 1.5));
        return new Held(prices, new LinkedHashSet<>(List.of(names)), 0, List.of());
    }

    private static <T> T read(TypeReference<T> type, String json) {
        return new FirstJson<>(json(type)).lenient().read(bytes(json));
    }

    @Test
    void snapshotsAndRepliesKeepTheirBytesAndTheirVersion() {
        SnapshotCodec<Held> current = JsonCodec.snapshots(Held.class);
        SnapshotCodec<Held> first = OldFormats.snapshots(OldFormats.FIRST, current);
        String expected = "{'names':['zoe','al'],'none':[],'prices':{'al':1.5,'zoe':1.5}}";
        assertThat(text(first.encode(held("zoe", "al")).next())).isEqualTo(expected);
        assertThat(first.version()).isEqualTo(1441624393).isNotEqualTo(current.version());
        Codec<Held, Held> codec =
                OldFormats.commands(OldFormats.FIRST, JsonCodec.of(Held.class, Held.class));
        assertThat(text(codec.encodeReply(held("zoe", "al"), 1))).isEqualTo(expected);
        assertThat(text(codec.encodeReply(held(), 0)))
                .as("no field is omitted without a version")
                .isEqualTo("{'count':0,'names':[],'none':[],'prices':{}}");
    }

    @Test
    void aCommandInTheLogIsReadOrFailsAsInEarlierBuilds() {
        Codec<Held, Long> codec =
                OldFormats.commands(OldFormats.FIRST, JsonCodec.of(Held.class, Long.class));
        assertThat(codec.decodeCommand(bytes("{'names':['zoe','al']}")).names())
                .isExactlyInstanceOf(HashSet.class);
        assertThatThrownBy(() -> codec.decodeCommand(bytes("{'count':[]}")))
                .hasMessage(
                        "Cannot deserialize value of type `int` from Array value (token"
                                + " `JsonToken.START_ARRAY`)");
    }

    @Test
    void anEventThatEarlierBuildsCouldNotReadIsRead() {
        EventCodec<BigDecimal> events =
                OldFormats.events(OldFormats.FIRST, JsonCodec.events(BigDecimal.class));
        BigDecimal sum = BigDecimal.ONE.add(new BigDecimal("1E+2000"));

        assertThat(events.decode(bytes(sum.toString()))).isEqualTo(sum);
    }

    @Test
    void dataThatEarlierBuildsWroteButCouldNotReadIsRead() {
        assertThat(read(new TypeReference<Map<String, Long>>() {}, "{'tea\\uD83C':1}"))
                .containsOnlyKeys("tea🍵".substring(0, 4));
        assertThat(read(new TypeReference<PSet<Long>>() {}, "[1]")).containsExactly(1L);
        assertThat(read(new TypeReference<Operator>() {}, "{'Samples$Operator':'MINUS'}"))
                .isEqualTo(Operator.MINUS);
        assertThat(read(new TypeReference<Guest>() {}, "{'name':'ann'}"))
                .isEqualTo(new Guest("ann", 0, List.of()));
        assertThat(read(new TypeReference<Map<GuestId, Long>>() {}, "{'GuestId[name=ann]':1}"))
                .containsOnlyKeys(new GuestId("ann"));
        assertThat(read(new TypeReference<Map<Seat, Long>>() {}, "{'Seat[row=1, name=a, b]':1}"))
                .containsOnlyKeys(new Seat(1, "a, b"));
    }

    @Test
    void anAmbiguousPrintedKeyIsNotGuessed() {
        String json = "{'Pair[first=a, second=b, second=c]':1}";
        assertThatThrownBy(
                        () -> read(new TypeReference<Map<Pair<String, String>, Long>>() {}, json))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private record Shop(Held empty) implements EventSourced<Held, String, String, String> {
        @Override
        public Decision<String, String> decide(Held state, Context context, String command) {
            return Decision.reply(command);
        }

        @Override
        public Held apply(Held state, String event) {
            return state;
        }
    }

    private static Held reordered(StateMachine<Held, ?, ?> machine, Held state) {
        return OldReplay.of(machine, OldFormats.FIRST).orElseThrow().reordered(state);
    }

    @Test
    void replicasThatRestoredDifferentSnapshotsLeaveTheFormatWithEqualBytes() {
        var machine = new EventSourcedMachine<>(new Shop(held()));
        SnapshotCodec<Held> first = OldFormats.snapshots(OldFormats.FIRST, machine.snapshots());
        Held live = held("zoe", "al", "max");
        Held restored = first.decode(first.encode(live));
        Function<Held, String> json = state -> text(machine.snapshots().encode(state).next());
        assertThat(json.apply(restored)).isNotEqualTo(json.apply(live));
        assertThat(json.apply(reordered(machine, restored)))
                .isEqualTo(json.apply(reordered(machine, live)));
    }

    @Test
    void aNewGroupKeepsTheOrderOfItsEmptyState() {
        var machine = new EventSourcedMachine<>(new Shop(held("zoe", "al")));
        assertThat(reordered(machine, held("zoe", "al")).prices().keySet())
                .containsExactly("zoe", "al");
    }
}
