package io.ringfence.testkit;

import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.api.internal.values.ValueText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The kinds of commands and events that a check has reached. A kind is a permitted subtype of a
 * sealed type, or the constant of an enum.
 */
final class Coverage {
    private final Set<Object> commands = ConcurrentHashMap.newKeySet();
    private final Set<Object> events = ConcurrentHashMap.newKeySet();

    /** Returns its argument. */
    <C> C command(C command) {
        if (command != null) commands.add(kindOf(command));
        return command;
    }

    void event(Object event) {
        events.add(kindOf(event));
    }

    private static Object kindOf(Object value) {
        return value instanceof Enum<?> ? value : value.getClass();
    }

    /** Prints the kinds that were not reached, or fails if only the exempt ones may be missing. */
    void report(StateMachine<?, ?, ?> machine, Optional<List<Class<?>>> exempt) {
        Optional<String> gaps = gaps(machine, exempt.orElse(List.of()));
        if (gaps.isEmpty()) return;
        if (exempt.isPresent()) throw new AssertionError(gaps.get());
        System.err.println("MachineCheck: " + gaps.get());
    }

    /** A sentence that names the kinds that were not reached; empty if there are none. */
    private Optional<String> gaps(StateMachine<?, ?, ?> machine, List<Class<?>> exempt) {
        List<String> parts = new ArrayList<>();
        for (String role : List.of(ReleaseTypes.COMMANDS, ReleaseTypes.EVENTS)) {
            Set<Object> reached = role.equals(ReleaseTypes.COMMANDS) ? commands : events;
            missing(role, DeclaredTypes.classes(machine, role), reached, exempt)
                    .ifPresent(parts::add);
        }
        if (parts.isEmpty()) return Optional.empty();
        return Optional.of(
                "the check never reached "
                        + String.join(", and ", parts)
                        + ". Generate such commands, if need be from the state: commands((state,"
                        + " random) -> ...)");
    }

    private static Optional<String> missing(
            String what, Stream<Class<?>> declared, Set<Object> reached, List<Class<?>> exempt) {
        List<String> names =
                declared.flatMap(type -> kinds(type, exempt))
                        .filter(kind -> !reached.contains(kind))
                        .filter(
                                kind ->
                                        !(kind instanceof Class<?> open
                                                && isExtendedIn(open, reached)))
                        .map(Coverage::name)
                        .distinct()
                        .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("the " + what + " " + String.join(", ", names));
    }

    /** A permitted type that is not sealed itself is reached by any of its subtypes. */
    private static boolean isExtendedIn(Class<?> open, Set<Object> reached) {
        return !open.isSealed()
                && reached.stream()
                        .anyMatch(
                                kind ->
                                        kind instanceof Class<?> type
                                                ? open.isAssignableFrom(type)
                                                : open.isInstance(kind));
    }

    private static Stream<Object> kinds(Class<?> type, List<Class<?>> exempt) {
        if (exempt.contains(type) || type == Object.class || type.isArray()) return Stream.empty();
        if (type.isEnum()) return Stream.of((Object[]) type.getEnumConstants());
        if (!type.isSealed()) return Stream.of(type);
        return Stream.of(type.getPermittedSubclasses()).flatMap(each -> kinds(each, exempt));
    }

    private static String name(Object kind) {
        return kind instanceof Class<?> type
                ? type.getSimpleName()
                : ValueText.typeOf(kind) + "." + ((Enum<?>) kind).name();
    }
}
