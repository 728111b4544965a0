package io.ringfence.entity.internal;

import io.ringfence.api.Codec;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.api.internal.codec.KindTypes;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kinds of one group, which it finds by name, by command and by class. Thread-safe. */
public final class Kinds {
    private final List<Kind<?, ?, ?, ?>> all;
    private final Map<String, Kind<?, ?, ?, ?>> byName = new HashMap<>();
    private final Map<Class<?>, Kind<?, ?, ?, ?>> byCommand = new ConcurrentHashMap<>();

    private Kinds(Stream<Kind<?, ?, ?, ?>> kinds) {
        all = kinds.sorted(Comparator.comparing(Kind::name)).toList();
        if (all.isEmpty()) {
            throw new IllegalArgumentException("a group needs at least one kind of entity");
        }
        for (Kind<?, ?, ?, ?> kind : all) {
            if (byName.put(kind.name(), kind) != null) {
                throw new IllegalArgumentException(
                        "two kinds of entity are named "
                                + kind.name()
                                + ": give each its own name");
            }
        }
        for (Kind<?, ?, ?, ?> kind : all) {
            requireWindow(kind);
            register(kind.commandClass());
        }
    }

    private static void requireWindow(Kind<?, ?, ?, ?> kind) {
        Duration window = kind.entity().idempotencyWindow();
        if (window != null && window.compareTo(Duration.ofMillis(1)) >= 0) return;
        throw new IllegalArgumentException(
                "the idempotencyWindow() of the kind %s is %s: return at least a millisecond"
                        .formatted(kind.name(), window));
    }

    /** Throws {@link IllegalArgumentException} unless the kinds can be told apart. */
    public static Kinds of(List<? extends Entity<?, ?, ?, ?>> kinds) {
        return new Kinds(kinds.stream().map(Kind::of));
    }

    /** The same kinds, which read and write by the defaults that a group has stored. */
    public Kinds with(Supplier<MissingFields> stored) {
        return new Kinds(all.stream().map(kind -> kind.with(stored)));
    }

    public Codec<Object, EntityReply> codec() {
        return new EntityCodec(this);
    }

    /** Whether those are the bytes of an {@link EntityQuery.Scan}. */
    public static boolean isScan(Payload query) {
        return EntityCodec.isScan(query);
    }

    /** The id of the entity that a command, a query or an {@link EntityQuery.Read} is for. */
    public String key(Object command) {
        if (command instanceof Awaited awaited) return key(awaited.value());
        if (command instanceof Idempotent once) return key(once.value());
        if (command instanceof IfExists asked) return key(asked.query());
        if (command instanceof Repair repair) return repair.id();
        return command instanceof EntityQuery.Read read ? read.id() : taking(command).idOf(command);
    }

    private void register(Class<?> command) {
        byCommand.put(command, soleTaker(command));
        if (command.isSealed()) Stream.of(command.getPermittedSubclasses()).forEach(this::register);
    }

    /** In the order of their names. */
    public List<Kind<?, ?, ?, ?>> all() {
        return all;
    }

    public SortedMap<String, KindTypes<?, ?, ?, ?>> types() {
        SortedMap<String, KindTypes<?, ?, ?, ?>> types = new TreeMap<>();
        for (Kind<?, ?, ?, ?> kind : all) types.put(kind.name(), kind.types());
        return types;
    }

    /** Throws {@link AwaitsUpgrade} if there is none, because a later release may have it. */
    public Kind<?, ?, ?, ?> named(String name) {
        Kind<?, ?, ?, ?> kind = byName.get(name);
        if (kind != null) return kind;
        throw AwaitsUpgrade.ofUnknown("the kind of entity " + ValueText.of(name), null);
    }

    public Kind<?, ?, ?, ?> ofId(String id) {
        try {
            return named(EntityIds.kind(id));
        } catch (AwaitsUpgrade e) {
            throw e.in(id);
        }
    }

    @SuppressWarnings("unchecked") // the class of the entity declares these types
    public <S, C, E, R> Optional<Kind<S, C, E, R>> ofClass(
            Class<? extends Entity<S, C, E, R>> type) {
        return all.stream()
                .filter(kind -> type.isInstance(kind.entity()))
                .findFirst()
                .map(kind -> (Kind<S, C, E, R>) kind);
    }

    /** Throws {@link IllegalArgumentException} unless exactly one kind takes the command. */
    public Kind<?, ?, ?, ?> taking(Object command) {
        Kind<?, ?, ?, ?> known = byCommand.get(command.getClass());
        return known != null
                ? known
                : byCommand.computeIfAbsent(command.getClass(), this::soleTaker);
    }

    private Kind<?, ?, ?, ?> soleTaker(Class<?> command) {
        List<Kind<?, ?, ?, ?>> takers =
                all.stream().filter(kind -> kind.commandClass().isAssignableFrom(command)).toList();
        if (takers.size() == 1) return takers.get(0);
        throw new IllegalArgumentException(
                takers.isEmpty()
                        ? "no kind of entity takes a %s: add its kind to the group, which has %s"
                                .formatted(command.getName(), this)
                        : "several kinds of entity take a %s (%s): give each its own commands"
                                .formatted(command.getName(), names(takers)));
    }

    private static String names(List<Kind<?, ?, ?, ?>> kinds) {
        return kinds.stream().map(Kind::name).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return names(all);
    }
}
