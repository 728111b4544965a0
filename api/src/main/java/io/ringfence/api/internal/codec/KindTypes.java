package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.ringfence.api.EventCodec;
import io.ringfence.api.internal.values.ValueText;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The JSON of one kind of entity. Entities exist only in data formats that have shapes. */
public record KindTypes<S, C, E, R>(
        JsonType<S> state, JsonType<C> command, JsonType<E> event, JsonType<R> reply) {

    /**
     * A value of the user, and the name of its kind.
     *
     * @param value null if only the kind has to be known
     */
    public record Part(String kind, Object value) {}

    /** A command names a kind of entity that this release does not have. */
    public static final class UnknownKind extends IllegalArgumentException {
        private final String name;

        public UnknownKind(String name) {
            super("the group has no kind of entity named " + ValueText.of(name));
            this.name = name;
        }

        String subject() {
            return "the kind of entity " + ValueText.of(name);
        }
    }

    /**
     * @param generic the interface whose four type arguments the class declares
     * @param mapping any JSON codec with the Jackson modules of the kind
     * @throws IllegalArgumentException if a type argument is missing
     */
    public static <S, C, E, R> KindTypes<S, C, E, R> of(
            Class<?> kind, Class<?> generic, EventCodec<?> mapping) {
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
                json.other(types[3]));
    }

    public KindTypes<S, C, E, R> with(Supplier<MissingFields> stored) {
        return new KindTypes<>(
                state.with(stored), command.with(stored), event.with(stored), reply.with(stored));
    }

    /** The type that has one of the roles of {@link ReleaseTypes}. */
    public JsonType<?> of(String role) {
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

    /** The JSON of a state including the fields that are not stored, because they are blank. */
    public byte[] withAllFields(S value) {
        return state.whole().write(value);
    }

    /** Whether a stored state may lack fields whose defaults only the group knows (ADR 0073). */
    public boolean stateHasDefaults() {
        return state.hasKotlin() || state.hasStoredInitialValues();
    }
}
