package io.ringfence.api.internal.wire;

import static io.ringfence.api.internal.wire.FieldWriter.FIXED_BYTES;
import static io.ringfence.api.internal.wire.FieldWriter.delimitedBytes;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes batches of plain requests, and of {@code Done} outcomes, in one pass (ADR 0055). Each
 * method returns empty for other batches. The fields are those of {@code client.proto}.
 */
public final class PlainBundles {
    private static final Payload ASKED = Payload.utf8("C1:Asked");
    private static final int FLAG_BYTES = 2;
    private static final int ENTRY_ID_BYTES = 2 * FIXED_BYTES;

    private PlainBundles() {}

    private static int askedBytes(ClientWire.PlainRequest m, Payload replyTo) {
        return 2 * FIXED_BYTES
                + FLAG_BYTES
                + delimitedBytes(m.payload().size())
                + delimitedBytes(replyTo.size());
    }

    private static int oneBytes(int askedBytes) {
        return delimitedBytes(ASKED.size()) + delimitedBytes(askedBytes);
    }

    public static Optional<byte[]> encode(ClientWire.Batch batch, RefText refs) {
        if (!batch.takesAnswers() || batch.requests().isEmpty()) return Optional.empty();
        ActorRef<?> service = batch.requests().get(0).replyTo();
        Payload replyTo = Payload.utf8(refs.text(service));
        int size = FLAG_BYTES;
        for (ClientWire.Request each : batch.requests()) {
            if (!(each instanceof ClientWire.PlainRequest m)
                    || m.closes()
                    || !m.replyTo().equals(service)) return Optional.empty();
            size += delimitedBytes(oneBytes(askedBytes(m, replyTo)));
        }
        FieldWriter out = new FieldWriter(size);
        for (ClientWire.Request each : batch.requests()) {
            ClientWire.PlainRequest m = (ClientWire.PlainRequest) each;
            int asked = askedBytes(m, replyTo);
            out.message(1, oneBytes(asked)).bytes(1, ASKED).message(2, asked);
            out.fixed(1, m.id()).varint(2, m.changes() ? 1 : 0).bytes(3, m.payload());
            out.fixed(4, m.withinMillis()).bytes(5, replyTo);
        }
        return Optional.of(out.varint(2, 1).toByteArray());
    }

    public static Optional<ClientWire> decodeBatch(byte[] bytes, RefText refs) {
        FieldReader in = new FieldReader(bytes);
        List<ClientWire.Request> all = new ArrayList<>();
        Payload replyTo = null;
        ActorRef<ClientWire.ToService> service = null;
        while (in.hasMessage(1)) {
            int end = in.message(1);
            in.expect(in.bytes(1).equals(ASKED));
            in.expect(in.message(2) == end);
            long id = in.fixed(1);
            boolean changes = in.varint(2) != 0;
            Payload payload = in.bytes(3);
            long withinMillis = in.fixed(4);
            if (!in.hasMessage(5)) return Optional.empty();
            if (replyTo == null) {
                String text = in.ascii(5);
                replyTo = Payload.utf8(text);
                service = refs.ref(text);
            } else {
                in.expect(in.bytes(5).equals(replyTo));
            }
            in.end(end);
            all.add(
                    new ClientWire.PlainRequest(
                            id, changes, false, payload, withinMillis, service));
        }
        in.expect(in.varint(2) == 1 && !all.isEmpty());
        return in.matched() ? Optional.of(new ClientWire.Batch(all, true)) : Optional.empty();
    }

    private static int doneBytes(Outcome.Done<Payload> done) {
        return delimitedBytes(done.result().size()) + delimitedBytes(ENTRY_ID_BYTES);
    }

    private static int answeredBytes(int doneBytes) {
        return FIXED_BYTES + delimitedBytes(delimitedBytes(doneBytes));
    }

    public static Optional<byte[]> encode(ClientWire.AnsweredAll all) {
        int size = 0;
        for (ClientWire.Answered m : all.answers()) {
            if (!(m.outcome() instanceof Outcome.Done<Payload> done) || done.ageMillis() > 0) {
                return Optional.empty();
            }
            size += delimitedBytes(answeredBytes(doneBytes(done)));
        }
        FieldWriter out = new FieldWriter(size);
        for (ClientWire.Answered m : all.answers()) {
            Outcome.Done<Payload> done = (Outcome.Done<Payload>) m.outcome();
            int bytes = doneBytes(done);
            out.message(1, answeredBytes(bytes)).fixed(1, m.id());
            out.message(2, delimitedBytes(bytes)).message(1, bytes).bytes(1, done.result());
            out.message(2, ENTRY_ID_BYTES)
                    .fixed(1, done.at().epoch().value())
                    .fixed(2, done.at().index().value());
        }
        return Optional.of(out.toByteArray());
    }

    public static Optional<ClientWire> decodeAnswers(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        List<ClientWire.Answered> all = new ArrayList<>();
        while (in.hasMessage(1)) {
            int end = in.message(1);
            long id = in.fixed(1);
            in.expect(in.message(2) == end);
            in.expect(in.message(1) == end);
            Payload result = in.bytes(1);
            in.expect(in.message(2) == end);
            long epoch = in.fixed(1);
            long index = in.fixed(2);
            in.end(end);
            if (epoch < 1 || index < 1) return Optional.empty();
            all.add(
                    new ClientWire.Answered(
                            id, new Outcome.Done<>(result, EntryId.of(epoch, index))));
        }
        in.expect(!all.isEmpty());
        return in.matched() ? Optional.of(new ClientWire.AnsweredAll(all)) : Optional.empty();
    }
}
