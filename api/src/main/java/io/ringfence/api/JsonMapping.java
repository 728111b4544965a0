package io.ringfence.api;

import com.fasterxml.jackson.databind.Module;
import io.ringfence.api.internal.codec.JsonCommands;
import io.ringfence.api.internal.codec.JsonEvents;
import io.ringfence.api.internal.codec.JsonForm;
import io.ringfence.api.internal.codec.JsonMappers;
import io.ringfence.api.internal.codec.JsonSnapshots;
import io.ringfence.api.internal.codec.JsonType;
import io.ringfence.api.internal.codec.JsonTypes;
import io.ringfence.api.internal.codec.MappedSnapshots;
import java.util.List;
import java.util.function.Function;

/**
 * The JSON of {@link JsonCodec} with Jackson modules of your own, for types that it does not know.
 * An {@link EventSourced} state machine returns one from {@link EventSourced#json}. Keep it in a
 * constant, because each instance builds its own Jackson mappers. Thread-safe.
 *
 * <p>A module takes precedence over the built-in handling of a type. What it has written must stay
 * readable, and equal values must have equal JSON.
 */
public final class JsonMapping {
    /** Without modules. */
    public static final JsonMapping DEFAULT = new JsonMapping(JsonMappers.PLAIN);

    private final JsonMappers mappers;

    private JsonMapping(JsonMappers mappers) {
        this.mappers = mappers;
    }

    public static JsonMapping with(Module... modules) {
        return new JsonMapping(new JsonMappers(List.of(modules)));
    }

    /** Like {@link JsonCodec#of}, with these modules. */
    public <C, R> Codec<C, R> codec(Class<C> commands, Class<R> replies) {
        return new JsonCommands<>(
                JsonType.of(mappers, JsonForm.WITHOUT_NULLS, commands),
                JsonType.of(mappers, JsonForm.WITHOUT_NULLS, replies));
    }

    /** Like {@link JsonCodec#events}, with these modules. */
    public <E> EventCodec<E> events(Class<E> events) {
        return new JsonEvents<>(JsonType.of(mappers, JsonForm.WITHOUT_EMPTY, events));
    }

    /** Like {@link JsonCodec#snapshots}, with these modules. */
    public <S> SnapshotCodec<S> snapshots(Class<S> state) {
        return new JsonSnapshots<>(JsonType.of(mappers, JsonForm.WITHOUT_NULLS, state));
    }

    /**
     * Snapshots of a state with derived parts, such as an index. Only the stored part is written,
     * as the JSON of {@link EventSourced#snapshots}; the rest is derived when a snapshot is read. A
     * release can thus add an index over all earlier events, while its snapshots stay the same.
     *
     * @param stored returns the part of a state that is written
     * @param derived returns the whole state, equal to what {@code apply} would have built
     */
    public <S, T> SnapshotCodec<S> snapshots(
            Class<T> type, Function<S, T> stored, Function<T, S> derived) {
        JsonType<T> json = JsonType.of(mappers, JsonForm.WITHOUT_EMPTY, type);
        return new MappedSnapshots<>(new JsonSnapshots<>(json), stored, derived);
    }

    <S, C, E, R> JsonTypes<S, C, E, R> typesOf(EventSourced<S, C, E, R> machine) {
        return new JsonTypes<>(machine.getClass(), EventSourced.class, mappers);
    }
}
