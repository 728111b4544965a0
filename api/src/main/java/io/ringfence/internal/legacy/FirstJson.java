package io.ringfence.internal.legacy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ringfence.api.internal.codec.JsonForm;
import io.ringfence.api.internal.codec.JsonType;
import io.ringfence.api.internal.codec.TypeHash;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Writes, reads and fails exactly like the builds of the first data format. Thread-safe. */
public final class FirstJson<T> {
    private final JsonType<T> type;

    /** Most groups have no data in this format, and need no mapper. */
    private final Map<JsonForm, JsonMapper> mappers = new ConcurrentHashMap<>();

    public FirstJson(JsonType<T> type) {
        this.type = type;
    }

    /** The type for reading events, states and replies, which must never fail. */
    public JsonType<T> lenient() {
        return type.in(FirstDialect.INSTANCE);
    }

    private JsonMapper mapper(JsonForm form) {
        return mappers.computeIfAbsent(
                form,
                any ->
                        type.mappers()
                                .complete(
                                        JsonMapper.builder()
                                                .annotationIntrospector(new FirstAnnotations(form))
                                                .addModule(new FirstCollections())
                                                .enable(
                                                        SerializationFeature
                                                                .ORDER_MAP_ENTRIES_BY_KEYS)));
    }

    /** Omits no field while the state machine version is 0. */
    public byte[] write(T value, int version) {
        try {
            return mapper(version == 0 ? JsonForm.WHOLE : type.form())
                    .writerFor(type.declared())
                    .writeValueAsBytes(value);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** A command in the log has to fail, or not, as it did when it was first applied. */
    public T read(byte[] bytes) {
        try {
            T value =
                    mapper(type.form())
                            .readerFor(type.declared())
                            .readValue(type.asDeclared(bytes));
            if (value != null) return value;
            throw new IllegalArgumentException("null is no value");
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Sessions store these texts. */
    private static IllegalArgumentException failure(IOException e) {
        return new IllegalArgumentException(
                e instanceof JsonProcessingException json
                        ? json.getOriginalMessage()
                        : e.getMessage(),
                e);
    }

    int hash() {
        return new TypeHash(mapper(type.form()).getSerializationConfig(), "").of(type.declared());
    }
}
