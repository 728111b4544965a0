package io.ringfence.api.internal.client;

import akka.serialization.SerializerWithStringManifest;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.PendingRequests.PendingRequest;
import io.ringfence.api.internal.proto.ClientProto;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.protocol.Payload;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Combines the requests that wait for the same receiver into one message. For small requests, a
 * message costs more than its payload.
 */
public final class RequestBatches {
    static final int REQUESTS_MAX = 512;

    /** Leaves ample room in the smallest frame, which is Akka's default of 256 KiB. */
    static final int BYTES_MAX = 64 << 10;

    /** An estimate that exceeds the size of most rejections. */
    private static final int REJECTION_BYTES = 1_024;

    private RequestBatches() {}

    /** Splits the requests into batches, in order. An oversized request gets its own batch. */
    public static <T> List<List<PendingRequest<T>>> of(List<PendingRequest<T>> waiting) {
        return split(waiting, pending -> pending.operation().sizeBytes());
    }

    /** The size of the batch's payloads in bytes. */
    public static <T> long bytes(List<PendingRequest<T>> batch) {
        long bytes = 0;
        for (PendingRequest<T> each : batch) bytes += each.operation().sizeBytes();
        return bytes;
    }

    /** Splits the items, in order, into parts that each fit one message. Sizes are in bytes. */
    public static <E> List<List<E>> split(List<E> all, ToIntFunction<E> size) {
        List<List<E>> parts = new ArrayList<>();
        int first = 0;
        int bytes = 0;
        for (int i = 0; i < all.size(); i++) {
            int more = size.applyAsInt(all.get(i));
            if (i > first && (i - first == REQUESTS_MAX || bytes + more > BYTES_MAX)) {
                parts.add(all.subList(first, i));
                first = i;
                bytes = 0;
            }
            bytes += more;
        }
        if (first < all.size()) parts.add(all.subList(first, all.size()));
        return parts;
    }

    /** The size of the outcome's payload in bytes. */
    public static int size(Outcome<Payload> outcome) {
        if (outcome instanceof Outcome.Done<Payload> done) return done.result().size();
        if (outcome instanceof Outcome.Unknown<Payload> o) return o.reason().length();
        return REJECTION_BYTES;
    }

    public static byte[] encode(List<?> requests, SerializerWithStringManifest serializer) {
        ClientProto.Bundle.Builder bundle = ClientProto.Bundle.newBuilder();
        bundle.setTakesAnswers(true);
        for (Object request : requests) {
            bundle.addRequestsBuilder()
                    .setManifest(serializer.manifest(request))
                    .setRequest(UnsafeByteOperations.unsafeWrap(serializer.toBinary(request)));
        }
        return bundle.build().toByteArray();
    }

    /**
     * @throws IllegalArgumentException if a request is malformed
     */
    public static <T> List<T> decode(
            byte[] bytes, SerializerWithStringManifest serializer, Class<T> kind)
            throws InvalidProtocolBufferException {
        ClientProto.Bundle bundle = ClientProto.Bundle.parseFrom(bytes);
        List<T> requests = new ArrayList<>(bundle.getRequestsCount());
        for (ClientProto.Bundle.One one : bundle.getRequestsList()) {
            ProtoValues.present(one.hasManifest() && one.hasRequest());
            if (one.getManifest().endsWith(":Bundle")) {
                throw new IllegalArgumentException("a bundle within a bundle");
            }
            requests.add(kind.cast(read(serializer, one)));
        }
        if (requests.isEmpty()) throw new IllegalArgumentException("an empty bundle");
        return requests;
    }

    private static Object read(
            SerializerWithStringManifest serializer, ClientProto.Bundle.One one) {
        try {
            return serializer.fromBinary(one.getRequest().toByteArray(), one.getManifest());
        } catch (NotSerializableException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
