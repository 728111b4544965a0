package io.ringfence.testkit;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.ringfence.api.Codec;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.internal.replica.entity.EntityMachine;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The types of the commands and the events of a state machine; {@code Object} where none is
 * declared.
 */
final class DeclaredTypes {
    private DeclaredTypes() {}

    /** The class of the commands or the events; in a group of entities, that of each kind. */
    static Stream<Class<?>> classes(StateMachine<?, ?, ?> machine, String role) {
        Optional<EntityMachine> entities = EntityMachine.in(machine);
        if (entities.isPresent()) {
            return entities.get().kindTypes().values().stream().map(kind -> kind.classOf(role));
        }
        JavaType type = role.equals(ReleaseTypes.COMMANDS) ? commands(machine) : events(machine);
        return Stream.of(type.getRawClass());
    }

    private static JavaType events(StateMachine<?, ?, ?> machine) {
        return machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                ? typeArgument(sourced.definition(), EventSourced.class, 2)
                : TypeFactory.unknownType();
    }

    /** As the state machine or its codec declares it. */
    static JavaType commands(StateMachine<?, ?, ?> machine) {
        JavaType declared =
                machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                        ? typeArgument(sourced.definition(), EventSourced.class, 1)
                        : typeArgument(machine, StateMachine.class, 1);
        if (!declared.isJavaLangObject()) return declared;
        if (machine.codec() instanceof JsonCodec<?, ?> json) {
            return TypeFactory.defaultInstance().constructType(json.commands());
        }
        return typeArgument(machine.codec(), Codec.class, 0);
    }

    private static JavaType typeArgument(Object instance, Class<?> generic, int position) {
        return TypeFactory.defaultInstance()
                .constructType(instance.getClass())
                .findSuperType(generic)
                .containedTypeOrUnknown(position);
    }
}
