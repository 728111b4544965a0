package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ringfence.persistence.internal.codec.EntryCodec;
import io.ringfence.persistence.internal.codec.EventCodec;
import io.ringfence.persistence.internal.codec.MessageCodec;
import io.ringfence.persistence.internal.codec.StateCodec;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.EntryFormat;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An entry is encoded once, and has the same bytes everywhere. */
class EntryBytesTest {
    private static final Optional<InSession> NONE = Optional.empty();

    /** An entry as a newer version wrote it, with a field that this one does not know. */
    private static byte[] ofNewerVersion() {
        return Proto.Entry.newBuilder()
                .setEpoch(4)
                .setIndex(42)
                .setStampMillis(1_700_000_000_000L)
                .setCommand(ByteString.copyFromUtf8("x"))
                .setUnknownFields(Records.UNKNOWN)
                .build()
                .toByteArray();
    }

    @Test
    void theEncoderIsCalledOnceForWireAndJournal() throws Exception {
        List<Entry> entries = EntrySamples.entries();
        List<ByteString> wire = wire(append(entries));
        byte[] first = memo(entries.get(0));
        List<ByteString> journal = journal(event(entries));
        assertThat(memo(entries.get(0))).isSameAs(first);
        assertThat(journal).isEqualTo(wire).hasSize(entries.size());
    }

    @Test
    void theEncoderIsCalledOnceWhenTheJournalComesFirst() throws Exception {
        List<Entry> entries = EntrySamples.entries();
        List<ByteString> journal = journal(event(entries));
        byte[] first = memo(entries.get(0));
        List<ByteString> wire = wire(append(entries));
        assertThat(memo(entries.get(0))).isSameAs(first);
        assertThat(wire).isEqualTo(journal);
    }

    @Test
    void aFollowersJournalHoldsTheLeadersBytes() throws Exception {
        byte[] leaders = ofNewerVersion();
        List<Entry> received = overTheWire(List.of(EntryCodec.decode(leaders)));
        assertThat(journal(event(received))).containsExactly(ByteString.copyFrom(leaders));
    }

    @Test
    void aRecoveredReplicaSendsTheLeadersBytes() throws Exception {
        byte[] leaders = ofNewerVersion();
        byte[] row = EventCodec.encode(event(List.of(EntryCodec.decode(leaders))));
        List<Entry> recovered = ((Event.EntriesAppended) EventCodec.decode(row)).entries();
        Message handed =
                new Response.LogFetched(
                        Samples.VOTER, Samples.TERM, Samples.L1, Samples.PREVIOUS, recovered);
        assertThat(
                        Proto.MessageRecord.parseFrom(MessageCodec.encode(handed))
                                .getAnswer()
                                .getLogFetched()
                                .getEntriesList())
                .containsExactly(ByteString.copyFrom(leaders));
    }

    @Test
    void aSnapshotHoldsTheLeadersBytes() throws Exception {
        byte[] leaders =
                Proto.Entry.parseFrom(ofNewerVersion()).toBuilder()
                        .setIndex(1)
                        .build()
                        .toByteArray();
        ReplicaState state =
                ReplicaState.blank(Samples.R1)
                        .apply(new Event.GroupFounded(Samples.FOUNDING))
                        .apply(
                                new Event.EntriesAppended(
                                        EntryId.ZERO,
                                        List.of(EntryCodec.decode(leaders)),
                                        Index.ZERO));
        ReplicaState read = StateCodec.decode(StateCodec.encode(state));
        assertThat(Records.state(StateCodec.encode(read)).getEntriesList())
                .containsExactly(ByteString.copyFrom(leaders));
    }

    @Test
    void aPayloadIsASliceOfItsEntrysBytes() {
        byte[] bytes =
                EntryCodec.encode(Entry.of(EntryId.of(1, 1), 0, EntrySamples.command("secret")));
        byte[] handedOver = bytes.clone();
        Payload payload = ((Content.Command) EntryCodec.decode(handedOver).content()).payload();
        assertThat(payload.utf8()).isEqualTo("secret");
        Arrays.fill(handedOver, (byte) '*');
        assertThat(payload.utf8()).isEqualTo("******");
    }

    @Test
    void anEntryDoesNotKeepItsWholeBatchInMemory() {
        byte[] wire = MessageCodec.encode(append(EntrySamples.entries()));
        List<Entry> received = ((Message.Append) MessageCodec.decode(wire)).entries();
        Arrays.fill(wire, (byte) '*');
        assertThat(received).isEqualTo(EntrySamples.entries());
    }

    @Test
    void anEntryOfTheLargestNumbersIsWithinItsBound() {
        long largest = Long.MAX_VALUE - 1;
        for (int size : new int[] {0, 1, 127, 128, 20_000, 3_000_000}) {
            Payload payload = Payload.wrap(new byte[size]);
            InSession session = new InSession(EntryId.of(largest, largest), largest, largest);
            for (Optional<InSession> in : List.of(Optional.of(session), NONE)) {
                Content content = new Content.Command(payload, in);
                Entry entry = Entry.of(EntryId.of(largest, largest), Long.MAX_VALUE, content);
                List<ByteString> batch = EntryCodec.encodeAll(List.of(entry));
                int inBatch =
                        Proto.Append.newBuilder().addAllEntries(batch).build().getSerializedSize();
                assertThat(inBatch).isLessThanOrEqualTo(entry.sizeBytes());
            }
        }
    }

    private static Message.Append append(List<Entry> entries) {
        return new Message.Append(
                Samples.TERM,
                Samples.L1,
                Samples.STREAM,
                Samples.PREVIOUS,
                entries,
                Samples.COMMIT,
                Samples.ROUND,
                false,
                0);
    }

    private static Event event(List<Entry> entries) {
        return new Event.EntriesAppended(Samples.PREVIOUS, entries, Samples.COMMIT);
    }

    private static List<Entry> overTheWire(List<Entry> entries) {
        return ((Message.Append) MessageCodec.decode(MessageCodec.encode(append(entries))))
                .entries();
    }

    private static List<ByteString> wire(Message.Append append)
            throws InvalidProtocolBufferException {
        return Proto.MessageRecord.parseFrom(MessageCodec.encode(append))
                .getFromLeader()
                .getAppend()
                .getEntriesList();
    }

    private static List<ByteString> journal(Event event) throws InvalidProtocolBufferException {
        return Records.event(EventCodec.encode(event)).getEntriesAppended().getEntriesList();
    }

    /** The entry's cached encoding, which must exist. */
    private static byte[] memo(Entry entry) {
        return entry.encoded(
                new EntryFormat() {
                    @Override
                    public byte[] encode(Entry again) {
                        throw new AssertionError("not encoded yet: " + again);
                    }

                    @Override
                    public Entry decode(byte[] bytes) {
                        throw new AssertionError("nothing is decoded");
                    }
                });
    }

    @Test
    void aPlainCommandHasTheBytesOfTheGeneratedClasses() {
        SplittableRandom chance = new SplittableRandom(1);
        for (int i = 0; i < 2_000; i++) {
            byte[] command = new byte[chance.nextInt(1 << chance.nextInt(16))];
            chance.nextBytes(command);
            EntryId id = EntryId.of(1 + chance.nextInt(300), 1 + chance.nextLong(1L << 60));
            Entry entry =
                    Entry.of(
                            id,
                            chance.nextLong(1L << chance.nextInt(60)),
                            new Content.Command(Payload.wrap(command)));
            byte[] generated =
                    Proto.Entry.newBuilder()
                            .setEpoch(id.epoch().value())
                            .setIndex(id.index().value())
                            .setStampMillis(entry.stampMillis())
                            .setCommand(ByteString.copyFrom(command))
                            .build()
                            .toByteArray();
            assertThat(EntryCodec.encode(entry)).isEqualTo(generated);
            assertThat(EntryCodec.decode(generated)).isEqualTo(entry);
        }
    }

    @Test
    void aPlainDecisionHasTheBytesOfTheGeneratedClasses() throws InvalidProtocolBufferException {
        SplittableRandom chance = new SplittableRandom(1);
        Supplier<Payload> payloads =
                () -> Payload.utf8("x".repeat(chance.nextInt(1 << chance.nextInt(16))));
        for (int i = 0; i < 500; i++) {
            InSession session =
                    new InSession(
                            EntryId.of(2, 1 + chance.nextLong(1L << 60)),
                            9 + i,
                            1 + chance.nextInt(9));
            Content.Decided decided =
                    new Content.Decided(
                            Stream.generate(payloads).limit(chance.nextInt(4)).toList(),
                            payloads.get(),
                            Optional.empty(),
                            Optional.of(session).filter(any -> chance.nextBoolean()));
            Entry entry = Entry.of(EntryId.of(3, 1 + i), 1 + i, decided);

            byte[] direct = EntryCodec.encode(entry);

            Proto.Entry parsed = Proto.Entry.parseFrom(direct);
            assertThat(parsed.toByteArray()).isEqualTo(direct);
            assertThat(EntryCodec.decode(direct)).isEqualTo(entry);
            // An unknown field leaves the decoding to the generated classes.
            assertThat(
                            EntryCodec.decode(
                                    parsed.toBuilder()
                                            .setUnknownFields(Records.UNKNOWN)
                                            .build()
                                            .toByteArray()))
                    .isEqualTo(entry);
        }
    }
}
