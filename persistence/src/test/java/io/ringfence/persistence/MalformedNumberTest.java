package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.ringfence.persistence.internal.codec.Checksummed;
import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.codec.EventCodec;
import io.ringfence.persistence.internal.codec.MessageCodec;
import io.ringfence.persistence.internal.codec.StateCodec;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.replica.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Corrupts each number of each sample in turn. Decoding must fail, and never use a default. */
class MalformedNumberTest {
    private static final Set<String> ANY_VALUE =
            Set.of("nonce", "origin", "entries_max", "bytes_max");

    private static final Map<String, Message> RECORDS = new TreeMap<>();

    /** A copy of a record with one corrupted number. */
    private record Corrupted(String path, FieldDescriptor number, Message record) {}

    static Set<String> names() {
        return RECORDS.keySet();
    }

    @ParameterizedTest
    @MethodSource("names")
    @DisplayName("F9 a missing term or other number is never read as the default")
    void aMissingNumberIsRejected(String name) throws InvalidProtocolBufferException {
        List<Corrupted> all =
                corrupt(name, (record, number) -> record.toBuilder().clearField(number));
        for (Corrupted s : all) {
            assertThatThrownBy(() -> decode(s.record()))
                    .as(s.path())
                    .isInstanceOf(CorruptRecord.class)
                    .hasMessageMatching("corrupt record [EMS]1:.* is missing");
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    @DisplayName("F9 a negative term is rejected, and so is one that overflows 63 bits")
    void aNegativeNumberIsRejected(String name) throws InvalidProtocolBufferException {
        for (Corrupted s : corrupt(name, set(-1))) refused(s);
        for (Corrupted s : corrupt(name, set(Long.MIN_VALUE))) refused(s);
    }

    @ParameterizedTest
    @MethodSource("names")
    @DisplayName("F9 the largest term is rejected, because its successor would overflow")
    void theLargestNumberIsRejected(String name) throws InvalidProtocolBufferException {
        for (Corrupted s : corrupt(name, set(Long.MAX_VALUE))) {
            boolean mayBeLargest = s.path().endsWith("stamp_millis") || isInt(s.number());
            if (!mayBeLargest) refused(s);
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    @DisplayName("F9 a term in another encoding, such as an overlong varint, is rejected")
    void aNumberInAnotherEncodingIsRejected(String name) throws InvalidProtocolBufferException {
        UnknownFieldSet.Field seven = UnknownFieldSet.Field.newBuilder().addVarint(7).build();
        List<Corrupted> all =
                corrupt(
                        name,
                        (record, number) ->
                                record.toBuilder()
                                        .clearField(number)
                                        .setUnknownFields(
                                                UnknownFieldSet.newBuilder()
                                                        .addField(number.getNumber(), seven)
                                                        .build()));
        for (Corrupted s : all) {
            assertThatThrownBy(() -> decode(s.record())).isInstanceOf(CorruptRecord.class);
        }
    }

    @Test
    @DisplayName("F9 the error names the field")
    void theErrorNamesTheField() {
        Proto.EventRecord missing =
                Proto.EventRecord.newBuilder()
                        .setTermAdvanced(Proto.TermAdvanced.getDefaultInstance())
                        .build();
        assertThatThrownBy(() -> decode(missing))
                .hasMessage("corrupt record E1:TermAdvanced: the term is missing");
        Proto.EventRecord negative =
                Proto.EventRecord.newBuilder()
                        .setTermAdvanced(Proto.TermAdvanced.newBuilder().setTerm(-1))
                        .build();
        assertThatThrownBy(() -> decode(negative))
                .hasMessage(
                        "corrupt record E1:TermAdvanced:"
                                + " the term is out of range: 18446744073709551615");
    }

    @Test
    void theSecondLargestTermIsAccepted() {
        Event event = new Event.TermAdvanced(Term.of(Long.MAX_VALUE - 1));
        assertThat(EventCodec.decode(EventCodec.encode(event))).isEqualTo(event);
    }

    @Test
    void everySampleContainsANumber() throws InvalidProtocolBufferException {
        for (String name : names()) {
            assertThat(corrupt(name, set(-1)).size()).as(name).isPositive();
        }
    }

    private static void refused(Corrupted s) {
        if (ANY_VALUE.contains(s.number().getName())) return;
        assertThatThrownBy(() -> decode(s.record()), s.path()).isInstanceOf(CorruptRecord.class);
    }

    @BeforeAll
    static void encodeTheSamples() throws InvalidProtocolBufferException {

        for (Map.Entry<String, Event> e : Samples.events().entrySet()) {
            if (e.getValue() instanceof Event.Quarantined) continue;
            RECORDS.put("E1-" + e.getKey(), Records.event(EventCodec.encode(e.getValue())));
        }
        for (Map.Entry<String, io.ringfence.protocol.internal.message.Message> m :
                Samples.messages().entrySet()) {
            byte[] bytes = MessageCodec.encode(m.getValue());
            RECORDS.put("M1-" + m.getKey(), Proto.MessageRecord.parseFrom(bytes));
        }
        for (String state : Samples.states().keySet()) {
            byte[] bytes = StateCodec.encode(Samples.states().get(state));
            RECORDS.put("S1-" + state, Records.state(bytes));
        }
    }

    private static Object decode(Message record) {
        if (record instanceof Proto.MessageRecord) return MessageCodec.decode(record.toByteArray());
        if (record instanceof Proto.EventRecord) return EventCodec.decode(Checksummed.seal(record));
        return StateCodec.decode(Checksummed.seal(record));
    }

    private static BiFunction<Message, FieldDescriptor, Message.Builder> set(long value) {
        return (record, number) -> {
            int shorter = (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, value));
            return record.toBuilder().setField(number, isInt(number) ? shorter : (Object) value);
        };
    }

    private static boolean isInt(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.INT;
    }

    private static List<Corrupted> corrupt(
            String name, BiFunction<Message, FieldDescriptor, Message.Builder> how)
            throws InvalidProtocolBufferException {
        List<Corrupted> all = new ArrayList<>();
        corrupt(name, RECORDS.get(name), how, all::add);
        return all;
    }

    /** Emits one copy of the record for each number at any depth, with that number corrupted. */
    private static void corrupt(
            String path,
            Message record,
            BiFunction<Message, FieldDescriptor, Message.Builder> how,
            Consumer<Corrupted> onto)
            throws InvalidProtocolBufferException {
        for (FieldDescriptor field : record.getAllFields().keySet()) {
            String deeper = path + "." + field.getName();
            if (isNumber(field)) {
                onto.accept(new Corrupted(deeper, field, how.apply(record, field).build()));
                continue;
            }
            int parts = field.isRepeated() ? record.getRepeatedFieldCount(field) : 1;
            for (int i = 0; i < parts; i++) {
                int part = i;
                Message inner = inner(record, field, part);
                if (inner == null) continue;
                corrupt(
                        deeper,
                        inner,
                        how,
                        s ->
                                onto.accept(
                                        new Corrupted(
                                                s.path(),
                                                s.number(),
                                                with(record, field, part, s.record()))));
            }
        }
    }

    private static boolean isNumber(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.SFIXED64
                || field.getType() == FieldDescriptor.Type.SFIXED32;
    }

    /** A nested record. Entries count too, although they are embedded as bytes. */
    private static Message inner(Message record, FieldDescriptor field, int part)
            throws InvalidProtocolBufferException {
        if (field.getName().equals("entries")) {
            return Proto.Entry.parseFrom((ByteString) record.getRepeatedField(field, part));
        }
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) return null;
        return (Message)
                (field.isRepeated()
                        ? record.getRepeatedField(field, part)
                        : record.getField(field));
    }

    private static Message with(Message record, FieldDescriptor field, int part, Message inner) {
        Object value = field.getName().equals("entries") ? inner.toByteString() : inner;
        Message.Builder changed = record.toBuilder();
        return field.isRepeated()
                ? changed.setRepeatedField(field, part, value).build()
                : changed.setField(field, value).build();
    }
}
