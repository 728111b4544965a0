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
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;

/**
 * Requests that were waiting for the same one at the same time, and go there in one message: for
 * many small ones a message is more work than what it carries.
 */
public final class RequestBatches {
    static final int REQUESTS_MAX = 512;

    /**
     * With the rest of the message, well below the smallest frame, which is Akka's default of 256
     * KiB.
     */
    static final int BYTES_MAX = 64 << 10;

    /** More than most rejections take; no reason is longer than a message may be. */
    private static final int REJECTION_BYTES = 1_024;

    private RequestBatches() {}

    /**
     * All requests in order, in bundles. A request that is larger than a bundle is alone in its
     * own.
     *
     * @param taken whether the receiver knows bundles. Older versions do not
     */
    public static <T> List<List<PendingRequest<T>>> of(
            List<PendingRequest<T>> waiting, boolean taken) {
        return taken
                ? split(waiting, pending -> size(pending.request()))
                : waiting.stream().map(List::of).toList();
    }

    /** Older versions would drop a whole bundle for a request about members, so that goes alone. */
    private static int size(ClientRequest request) {
        return request.isOfMembers() ? BYTES_MAX + 1 : request.payload().size();
    }

    /**
     * In their order, into parts that fit a message each.
     *
     * @param size of one, in bytes
     */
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

    /**
     * @param takesAnswers whether the sender takes several answers in one message
     * @param serializer of each request
     */
    public static byte[] encode(
            List<?> requests, boolean takesAnswers, SerializerWithStringManifest serializer) {
        ClientProto.Bundle.Builder bundle = ClientProto.Bundle.newBuilder();
        bundle.setTakesAnswers(takesAnswers);
        for (Object request : requests) {
            bundle.addRequestsBuilder()
                    .setManifest(serializer.manifest(request))
                    .setRequest(UnsafeByteOperations.unsafeWrap(serializer.toBinary(request)));
        }
        return bundle.build().toByteArray();
    }

    /**
     * @param kind the type of the requests
     * @param making creates the bundle, given the requests and whether the sender takes several
     *     answers in one message
     * @throws IllegalArgumentException when a request is malformed
     */
    public static <T, B> B decode(
            byte[] bytes,
            SerializerWithStringManifest serializer,
            Class<T> kind,
            BiFunction<List<T>, Boolean, B> making)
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
        return making.apply(requests, bundle.getTakesAnswers());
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
