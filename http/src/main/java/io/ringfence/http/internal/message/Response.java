package io.ringfence.http.internal.message;

import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * An answer.
 *
 * @param stream what its body consists of, if it is not there as a whole
 */
public record Response(int status, List<Header> headers, Payload body, Optional<Stream> stream) {
    static final String TYPE = "Content-Type";
    public static final String BYTES = "application/octet-stream";

    public record Header(String name, String value) {}

    /** A body that is sent piece by piece, as fast as its client takes it. */
    public interface Stream {
        /** The size of all pieces, where that is known. */
        OptionalLong bytes();

        /** The bytes that it holds before its first piece is asked for. */
        default long bytesHeld() {
            return 0;
        }

        /** The next piece; empty after the last one. Asked for when the one before was sent. */
        CompletionStage<Optional<Payload>> next();

        /** Called once: after the last piece, or when the client has gone. */
        void ended();
    }

    public static Response of(int status, String type, byte[] body) {
        return new Response(
                status, List.of(new Header(TYPE, type)), Payload.wrap(body), Optional.empty());
    }

    public static Response withoutBody(int status) {
        return new Response(status, List.of(), Payload.EMPTY, Optional.empty());
    }

    public static Response of(String type, Stream stream) {
        return new Response(
                200, List.of(new Header(TYPE, type)), Payload.EMPTY, Optional.of(stream));
    }

    /** The bytes that it takes in memory. */
    public long bytesHeld() {
        return body.size() + stream.map(Stream::bytesHeld).orElse(0L);
    }

    public Response with(String name, String value) {
        return with(List.of(new Header(name, value)));
    }

    public Response with(List<Header> further) {
        List<Header> all = new ArrayList<>(headers);
        all.addAll(further);
        return new Response(status, all, body, stream);
    }

    public Optional<String> header(String name) {
        return headers.stream()
                .filter(header -> header.name().equalsIgnoreCase(name))
                .map(Header::value)
                .findFirst();
    }
}
