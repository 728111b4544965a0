package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.ringfence.api.EventCodec;
import java.lang.reflect.Type;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The JSON of one kind of entity. Entities exist only in data formats that have shapes.
 *
 * @param first the number of the state's first revision in this release
 * @param former the earlier revisions of the state, from that one on
 */
public record KindTypes<S, C, E, R>(
        JsonType<S> state,
        JsonType<C> command,
        JsonType<E> event,
        JsonType<R> reply,
        int first,
        List<JsonType<?>> former) {

    /**
     * A value of the user, and the name of its kind, or of its revision.
     *
     * @param value null if only the kind has to be known
     */
    public record Part(String kind, Object value) {}

    /**
     * @param generic the interface whose four type arguments the class declares
     * @param mapping any JSON codec with the Jackson modules of the kind
     * @throws IllegalArgumentException if a type argument is missing
     */
    public static <S, C, E, R> KindTypes<S, C, E, R> of(
            Class<?> kind, Class<?> generic, EventCodec<?> mapping, int first, List<Type> former) {
        JavaType[] types =
                TypeFactory.defaultInstance().constructType(kind).findTypeParameters(generic);
        if (types.length != 4 || Stream.of(types).anyMatch(JavaType::isJavaLangObject)) {
            throw new IllegalArgumentException(
                    kind.getName()
                            + " must name all types of `implements Entity<State, Command, Event,"
                            + " Reply>`");
        }
        JsonType<?> json = ((JsonEvents<?>) mapping).event();
        return new KindTypes<>(
                json.other(types[0]),
                json.other(types[1]),
                json.other(types[2]),
                json.other(types[3]),
                first,
                former.stream().<JsonType<?>>map(json::other).toList());
    }

    public KindTypes<S, C, E, R> with(Supplier<MissingFields> stored, String kind) {
        return new KindTypes<>(
                state.with(stored),
                command.with(stored, ReleaseTypes.COMMANDS, kind),
                event.with(stored, ReleaseTypes.EVENTS, kind),
                reply.with(stored),
                first,
                former.stream().<JsonType<?>>map(each -> each.with(stored)).toList());
    }

    /** The types that the role has had, of which the last is the current one. */
    public List<JsonType<?>> revisionsOf(String role) {
        if (!role.equals(ReleaseTypes.STATE)) return List.of(of(role));
        return Stream.concat(former.stream(), Stream.of(state)).toList();
    }

    /** The type that has one of the roles of {@link ReleaseTypes}. */
    private JsonType<?> of(String role) {
        return switch (role) {
            case ReleaseTypes.STATE -> state;
            case ReleaseTypes.COMMANDS -> command;
            case ReleaseTypes.EVENTS -> event;
            case ReleaseTypes.REPLIES -> reply;
            default -> throw new IllegalArgumentException("unknown role " + role);
        };
    }

    public Class<?> classOf(String role) {
        return of(role).type().getRawClass();
    }
}
