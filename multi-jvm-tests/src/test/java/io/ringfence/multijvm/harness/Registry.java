package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.HttpTransport.Response;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The registry's HTTP responses. */
public final class Registry {
    private Registry() {}

    /** An acknowledged write, and its entry. */
    public record Written(String key, long version, long epoch, long index) {
        static Written of(JsonNode body) {
            return new Written(
                    body.required("key").textValue(),
                    body.required("version").longValue(),
                    body.required("epoch").longValue(),
                    body.required("index").longValue());
        }
    }

    /** A value that was read, with the log position and the maximum staleness of the read. */
    public record Value(byte[] bytes, long version, long epoch, long index, long ageMillis) {
        static Value of(Response response) {
            return new Value(
                    response.body(),
                    Long.parseLong(header(response, "ETag").replace("\"", "")),
                    Long.parseLong(header(response, "Ringfence-Epoch")),
                    Long.parseLong(header(response, "Ringfence-Index")),
                    Long.parseLong(header(response, "Ringfence-Age-Millis")));
        }

        private static String header(Response response, String name) {
            return Optional.ofNullable(response.headers().get(name))
                    .orElseThrow(() -> new AssertionError("no header " + name));
        }

        public String text() {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    /** A key in a listing. */
    public record Item(String key, long version, int bytes) {}

    /** A page of a listing; {@code more} if further keys follow. */
    public record Page(List<Item> items, boolean more) {
        static Page of(JsonNode body) {
            List<Item> items = new ArrayList<>();
            for (JsonNode item : body.required("items")) {
                items.add(
                        new Item(
                                item.required("key").textValue(),
                                item.required("version").longValue(),
                                item.required("bytes").intValue()));
            }
            return new Page(List.copyOf(items), body.required("more").booleanValue());
        }
    }
}
