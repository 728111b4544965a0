package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.SnapshotCodec;

/** The type arguments that an event-sourced state machine declares, and codecs for them. */
public final class JsonTypes<S, C, E, R> {
    private final JsonMappers mappers;
    private final JavaType[] types;

    /**
     * @param generic the interface whose four type arguments the class declares
     * @throws IllegalArgumentException if a type argument is missing
     */
    public JsonTypes(Class<?> machine, Class<?> generic, JsonMappers mappers) {
        JacksonVersion.check();
        this.mappers = mappers;
        types = TypeFactory.defaultInstance().constructType(machine).findTypeParameters(generic);
        for (JavaType each : types) {
            if (!each.isJavaLangObject()) continue;
            throw new IllegalArgumentException(
                    machine.getName()
                            + " does not name all types of `implements EventSourced<State, Command,"
                            + " Event, Reply>`: name them, or write codec(), events() and"
                            + " snapshots()");
        }
    }

    private <T> JsonType<T> type(int position) {
        return JsonType.of(mappers, JsonForm.WITHOUT_EMPTY, types[position]);
    }

    public SnapshotCodec<S> snapshots() {
        return new JsonSnapshots<>(type(0));
    }

    public Codec<C, R> codec() {
        return new JsonCommands<>(type(1), type(3));
    }

    public EventCodec<E> events() {
        return new JsonEvents<>(type(2));
    }
}
