package io.ringfence.api.internal.wire;

import static io.ringfence.api.internal.wire.FieldWriter.FIXED_BYTES;
import static io.ringfence.api.internal.wire.FieldWriter.delimitedBytes;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes batches of requests without metadata, and of {@code Done} outcomes, in one pass (ADR
 * 0055). Each method returns empty for other batches. The fields are those of {@code client.proto}.
 */
public final class PlainBatches {
    private static final Payload REQUEST_MANIFEST = Payload.utf8("C1:Asked");
    private static final Payload SESSION_MANIFEST = Payload.utf8("C1:AskedInSession");
    private static final int FLAG_BYTES = 2;
    private static final int ENTRY_ID_BYTES = 2 * FIXED_BYTES;

    private PlainBatches() {}

    /** Whether it is a command without metadata, or a linearizable query that is not keyed. */
    private static boolean isPlain(Operation operation) {
        return operation instanceof Operation.Command command
                ? command.metadata().isEmpty()
                : operation instanceof Operation.Query query
                        && !query.keyed()
                        && query.consistency().equals(Consistency.LINEARIZABLE);
    }

    private static Payload manifest(ClientWire.Request m) {
        return m.operation().session().isPresent() ? SESSION_MANIFEST : REQUEST_MANIFEST;
    }

    private static int requestBytes(ClientWire.Request m, Payload replyTo) {
        return 2 * FIXED_BYTES
                + (m.operation().session().isPresent() ? FieldWriter.SESSION_BYTES : FLAG_BYTES)
                + delimitedBytes(m.operation().payload().size())
                + delimitedBytes(replyTo.size());
    }

    private static int oneBytes(ClientWire.Request m, int requestBytes) {
        return delimitedBytes(manifest(m).size()) + delimitedBytes(requestBytes);
    }

    public static Optional<byte[]> encode(ClientWire.Batch batch, RefText refs) {
        if (batch.requests().isEmpty()) return Optional.empty();
        ActorRef<?> service = batch.requests().get(0).replyTo();
        Payload replyTo = Payload.utf8(refs.text(service));
        int size = FLAG_BYTES;
        for (ClientWire.Request m : batch.requests()) {
            if (!isPlain(m.operation()) || !m.replyTo().equals(service)) return Optional.empty();
            size += delimitedBytes(oneBytes(m, requestBytes(m, replyTo)));
        }
        FieldWriter out = new FieldWriter(size);
        for (ClientWire.Request m : batch.requests()) {
            int requestSize = requestBytes(m, replyTo);
            out.message(1, oneBytes(m, requestSize)).bytes(1, manifest(m)).message(2, requestSize);
            out.fixed(1, m.id());
            Operation operation = m.operation();
            if (operation.session().isPresent()) out.session(2, operation.session().get());
            else out.varint(2, operation instanceof Operation.Command ? 1 : 0);
            out.bytes(3, operation.payload()).fixed(4, m.withinMillis()).bytes(5, replyTo);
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
            Payload manifest = in.bytes(1);
            boolean inSession = manifest.equals(SESSION_MANIFEST);
            in.expect(inSession || manifest.equals(REQUEST_MANIFEST));
            in.expect(in.message(2) == end);
            long id = in.fixed(1);
            InSession session = inSession ? in.session(2) : null;
            boolean changes = inSession || in.varint(2) != 0;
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
            Operation operation =
                    changes
                            ? new Operation.Command(
                                    payload, Optional.ofNullable(session), Metadata.NONE)
                            : new Operation.Query(payload, Consistency.LINEARIZABLE);
            all.add(new ClientWire.Request(id, withinMillis, service, operation));
        }
        in.expect(in.varint(2) == 1 && !all.isEmpty());
        return in.matched() ? Optional.of(new ClientWire.Batch(all)) : Optional.empty();
    }

    private static int doneBytes(Outcome.Done<Payload> done) {
        return delimitedBytes(done.result().size()) + delimitedBytes(ENTRY_ID_BYTES);
    }

    private static int responseBytes(int doneBytes) {
        return FIXED_BYTES + delimitedBytes(delimitedBytes(doneBytes));
    }

    public static Optional<byte[]> encode(ClientWire.ResponseBatch all) {
        int size = 0;
        for (ClientWire.Response m : all.responses()) {
            if (!(m.outcome() instanceof Outcome.Done<Payload> done) || done.ageMillis() > 0) {
                return Optional.empty();
            }
            size += delimitedBytes(responseBytes(doneBytes(done)));
        }
        FieldWriter out = new FieldWriter(size);
        for (ClientWire.Response m : all.responses()) {
            Outcome.Done<Payload> done = (Outcome.Done<Payload>) m.outcome();
            int bytes = doneBytes(done);
            out.message(1, responseBytes(bytes)).fixed(1, m.id());
            out.message(2, delimitedBytes(bytes)).message(1, bytes).bytes(1, done.result());
            out.message(2, ENTRY_ID_BYTES)
                    .fixed(1, done.at().epoch().value())
                    .fixed(2, done.at().index().value());
        }
        return Optional.of(out.toByteArray());
    }

    public static Optional<ClientWire> decodeResponses(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        List<ClientWire.Response> all = new ArrayList<>();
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
                    new ClientWire.Response(
                            id, new Outcome.Done<>(result, EntryId.of(epoch, index))));
        }
        in.expect(!all.isEmpty());
        return in.matched() ? Optional.of(new ClientWire.ResponseBatch(all)) : Optional.empty();
    }
}
