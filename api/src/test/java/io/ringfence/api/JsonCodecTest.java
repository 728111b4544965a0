package io.ringfence.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.internal.legacy.OldFormats;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

class JsonCodecTest {
    private final JsonCodec<Order, Long> codec = JsonCodec.of(Order.class, Long.class);

    /** A user's commands, one of which has subtypes. */
    sealed interface Order {}

    record Buy(String what, long amount, Payment by) implements Order {
        /** Not a field, so it is not written. */
        public boolean isLarge() {
            return amount > 100;
        }
    }

    record Look() implements Order {}

    sealed interface Payment {}

    record Card(String number) implements Payment {}

    enum Cash implements Payment {
        EURO
    }

    record Stock(Map<String, Long> amounts) {}

    record Box(List<String> items, String name, Integer boxed, Long missing, boolean full) {}

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'Buy':{'amount':2,'by':{'Card':{'number':'7'}},'what':'tea'}}",
                "{'Buy':{'by':{'Cash':'EURO'}}}",
                "{'Look':{}}"
            },
            quoteCharacter = '`')
    void theJsonOfACommandNamesItsRecord(String json) {
        byte[] bytes = bytes(json);
        assertThat(codec.encodeCommand(codec.decodeCommand(bytes))).isEqualTo(bytes);
    }

    @Test
    void aCommandAndAReplyRoundTrip() {
        Order order = new Buy("tea", 2, new Card("7"));
        assertThat(codec.decodeCommand(codec.encodeCommand(order))).isEqualTo(order);
        assertThat(codec.decodeReply(codec.encodeReply(5L))).isEqualTo(5L);
    }

    @Test
    void aFieldThatWasAddedLaterIsNullOrZero() {
        assertThat(codec.decodeCommand(bytes("{'Buy':{'what':'tea'}}")))
                .isEqualTo(new Buy("tea", 0, null));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'Sell':{}}                | Sell",
                "{'Look':{'at':'tea'}}      | Unrecognized field \"at\"",
                "{'Look':{}} {'Look':{}}    | Trailing token",
                "{'java.lang.Object':{}}    | java.lang.Object",
                "{'Look':                   | end-of-input",
                "null                       | null is no value"
            },
            quoteCharacter = '`')
    void anInvalidCommandIsRejected(String json, String why) {
        assertThatThrownBy(() -> codec.decodeCommand(bytes(json)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    /** So that releases without the field can read the value. */
    @Test
    void fieldsWithDefaultValuesAreOmitted() {
        assertThat(codec.encodeCommand(new Buy(null, 0, null))).isEqualTo(bytes("{'Buy':{}}"));
        EventCodec<Box> events = JsonCodec.events(Box.class);
        Box empty = new Box(List.of(), "", 0, null, false);
        assertThat(events.encode(empty)).isEqualTo(bytes("{'boxed':0,'name':''}"));
        assertThat(events.decode(events.encode(empty))).isEqualTo(empty);
    }

    /** A replay must remember the same bytes as the replicas that have applied the entry first. */
    @Test
    void allFieldsAreWrittenInAReplayWithoutAVersion() {
        JsonCodec<Order, Buy> replies = JsonCodec.of(Order.class, Buy.class);
        Buy tea = new Buy("tea", 0, null);
        assertThat(OldFormats.commands(OldFormats.FIRST, replies).encodeReply(tea, 0))
                .isEqualTo(bytes("{'amount':0,'by':null,'what':'tea'}"));
        assertThat(replies.encodeReply(tea, 1)).isEqualTo(bytes("{'what':'tea'}"));
        SnapshotCodec<Buy> states = JsonCodec.snapshots(Buy.class);
        assertThat(OldFormats.snapshots(OldFormats.FIRST, states).encode(tea, 0).next())
                .isEqualTo(bytes("{'amount':0,'by':null,'what':'tea'}"));
        assertThat(states.encode(tea, 1).next()).isEqualTo(replies.encodeReply(tea, 1));
    }

    record Held(PMap<String, PVector<Long>> amounts, Map<String, Long> added) {}

    /** An event-sourced state machine that names its types. */
    private static class Shop implements EventSourced<Held, Order, Buy, Long> {
        @Override
        public Held empty() {
            return new Held(HashTreePMap.empty(), Map.of());
        }

        @Override
        public Decision<Buy, Long> decide(Held state, Context context, Order command) {
            return Decision.reply(0L);
        }

        @Override
        public Held apply(Held state, Buy event) {
            return state;
        }
    }

    @Test
    void anEventSourcedMachineDerivesItsCodecsFromItsTypes() {
        Shop shop = new Shop() {};
        assertThat(shop.codec()).isEqualTo(new Shop().codec());
        assertThat(shop.codec().encodeCommand(new Look())).isEqualTo(bytes("{'Look':{}}"));
        assertThat(shop.events().encode(new Buy("tea", 2, null)))
                .isEqualTo(bytes("{'amount':2,'what':'tea'}"));
        Held held = new Held(HashTreePMap.singleton("tea", TreePVector.singleton(2L)), Map.of());
        byte[] record = shop.snapshots().encode(held).next();
        assertThat(record).isEqualTo(bytes("{'amounts':{'tea':[2]}}"));
        assertThat(shop.snapshots().decode(List.of(record).iterator())).isEqualTo(held);
    }

    @Test
    void aMissingTypeArgumentIsReported() {
        class Open<C> implements EventSourced<Long, C, Long, Long> {
            @Override
            public Long empty() {
                return 0L;
            }

            @Override
            public Decision<Long, Long> decide(Long state, Context context, C command) {
                return Decision.reply(state);
            }

            @Override
            public Long apply(Long state, Long event) {
                return state;
            }
        }
        assertThatThrownBy(() -> new Open<Order>().codec())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("does not name all types of `implements EventSourced<");
    }

    record Older(Map<String, Long> amounts) {}

    /** Their encodings of equal states may differ. */
    @Test
    void releasesWithDifferentFieldsDoNotCompareSnapshots() {
        int version = JsonCodec.snapshots(Stock.class).version();
        assertThat(JsonCodec.snapshots(Older.class).version()).isEqualTo(version).isNotNegative();
        assertThat(JsonCodec.snapshots(Held.class).version()).isNotEqualTo(version);
    }

    @Test
    void equalStatesHaveEqualSnapshots() {
        Map<String, Long> amounts = new HashMap<>();
        amounts.put("tea", 2L);
        amounts.put("rice", 1L);
        SnapshotCodec<Stock> snapshots = JsonCodec.snapshots(Stock.class);
        Iterator<byte[]> records = snapshots.encode(new Stock(amounts));
        byte[] record = records.next();
        assertThat(record).isEqualTo(bytes("{'amounts':{'rice':1,'tea':2}}"));
        assertThat(records).isExhausted();
        assertThat(snapshots.decode(List.of(record).iterator())).isEqualTo(new Stock(amounts));
    }

    /** {@code RingfenceClient} caches its clients by codec. */
    @Test
    void codecsOfTheSameTypesAreEqual() {
        assertThat(codec).isEqualTo(JsonCodec.of(Order.class, Long.class));
    }

    private static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }
}
