package io.ringfence.http.internal.message;

import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** An HTTP response, whose content is either the {@code body} or the {@code stream}. */
public record Response(int status, List<Header> headers, Payload body, Optional<Stream> stream) {
    static final String TYPE = "Content-Type";
    public static final String BYTES = "application/octet-stream";

    public record Header(String name, String value) {}

    /** A body that is sent in chunks, as fast as the client reads it. */
    public interface Stream {
        /** The total size, if known. */
        OptionalLong bytes();

        /** The bytes held in memory before the first chunk is requested. */
        default long bytesHeld() {
            return 0;
        }

        /** The next chunk; empty after the last. Called once the previous chunk was sent. */
        CompletionStage<Optional<Payload>> next();

        /** Called once: after the last chunk, or when the client has disconnected. */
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
