package io.ringfence.internal.replica.inspect;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.ringfence.api.internal.values.Fields;
import io.ringfence.protocol.Payload;
import java.lang.reflect.Array;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The parts of a value: the entries of a map, the elements of a collection, or the fields of an
 * object.
 *
 * @param named whether the parts have names, and not just positions
 * @param size negative if it is unknown
 * @param all each part with its key
 */
record Children(boolean named, long size, Stream<Children.Child> all) {
    record Child(Object key, Object value) {}

    /** Empty for a value that is shown as one text or number. */
    static Optional<Children> of(Object value) {
        if (value instanceof Optional<?> optional) return optional.flatMap(Children::of);
        if (value instanceof Map<?, ?> map) {
            return Optional.of(
                    new Children(
                            true,
                            map.size(),
                            stream(map.entrySet()).map(e -> new Child(e.getKey(), e.getValue()))));
        }
        if (value instanceof Collection<?> all) {
            return Optional.of(numbered(all.size(), stream(all)));
        }
        // The text of these three has no bound.
        if (value instanceof Map.Entry<?, ?> entry) {
            return of(Collections.singletonMap(entry.getKey(), entry.getValue()));
        }
        if (value instanceof BitSet bits) {
            return Optional.of(numbered(bits.cardinality(), bits.stream().boxed()));
        }
        if (value instanceof Message m && m.getSerializedSize() > ValueJson.TEXT_CHARS_MAX) {
            Map<String, Object> fields = new LinkedHashMap<>();
            m.getAllFields().forEach((field, content) -> fields.put(field.getName(), content));
            return of(fields);
        }
        if (value instanceof scala.collection.Map<?, ?> map) {
            return of(CollectionConverters.asJava(map));
        }
        if (value instanceof scala.collection.Iterable<?> all) {
            return of(CollectionConverters.asJava(all));
        }
        if (isSimple(value)) return Optional.empty();
        if (value.getClass().isArray()) {
            int length = Array.getLength(value);
            return Optional.of(
                    numbered(
                            length, IntStream.range(0, length).mapToObj(i -> Array.get(value, i))));
        }
        if (value instanceof Iterable<?> all && !(value instanceof Record)) {
            return Optional.of(numbered(-1, stream(all)));
        }
        Fields fields = Fields.of(value.getClass());
        if (!fields.accessible()) return Optional.empty();
        return Optional.of(
                new Children(
                        true,
                        fields.stored().size(),
                        fields.stored().stream()
                                .map(f -> new Child(f.getName(), Fields.get(f, value)))));
    }

    private static boolean isSimple(Object value) {
        return value == null
                || value instanceof Enum<?>
                || value instanceof byte[]
                || value instanceof Payload
                || value instanceof MessageLite
                || value instanceof ByteString
                || value.getClass().getName().startsWith("java.");
    }

    private static <T> Stream<T> stream(Iterable<T> all) {
        return StreamSupport.stream(all.spliterator(), false);
    }

    private static Children numbered(long size, Stream<?> elements) {
        AtomicLong position = new AtomicLong();
        return new Children(
                false, size, elements.map(each -> new Child(position.getAndIncrement(), each)));
    }
}
