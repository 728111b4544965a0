package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.protocol.internal.types.TypeComparison.Gap;
import io.ringfence.protocol.internal.types.TypeGraph;
import io.ringfence.protocol.internal.types.TypeGraph.Form;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** Finds in a value what the JSON would contain, and another release cannot read. Thread-safe. */
public final class TypeGate {
    private static final Set<Class<?>> INTEGERS = Set.of(Byte.class, Short.class, Integer.class);

    private final ShapeWalk walk;
    private final TypeGraph graph;

    /** By role, and then by the type that has the gaps. */
    private final Map<String, Map<String, List<Gap>>> gaps = new HashMap<>();

    TypeGate(ShapeWalk walk, List<Gap> all) {
        this.walk = walk;
        this.graph = walk.graph();
        for (Gap gap : all) {
            gaps.computeIfAbsent(gap.role(), any -> new HashMap<>())
                    .computeIfAbsent(gap.owner(), any -> new ArrayList<>())
                    .add(gap);
        }
    }

    /** Whether every value of the role is readable, so that none has to be looked at. */
    public boolean isOpen(String role) {
        return !gaps.containsKey(role);
    }

    /** Such as "the field Order.note"; empty if the value is readable. */
    public Optional<String> unreadable(String role, Object value) {
        if (isOpen(role)) return Optional.empty();
        Search search = new Search(gaps.get(role));
        search.finds(TypeGraph.ROOT, role, value, false);
        return Optional.ofNullable(search.found).map(TypeGate::describe);
    }

    static String describe(Gap gap) {
        return gap.subject() + (gap.read().isPresent() ? " as " + gap.written() : "");
    }

    /** A client ignores the fields of a reply that it does not know. */
    static boolean isIgnored(Gap gap) {
        return gap.role().equals(ReleaseTypes.REPLIES)
                && gap.form() == Form.RECORD
                && gap.read().isEmpty();
    }

    /** The name that a failure to decode complains of, if a later release may know that name. */
    public static Optional<String> unknownName(Throwable failure) {
        if (failure instanceof AwaitsUpgrade e) return e.unknown();
        Throwable cause = failure.getCause();
        if (cause instanceof UnrecognizedPropertyException e) {
            return Optional.of(unknown(Form.RECORD, e.getReferringClass(), e.getPropertyName()));
        }
        if (cause instanceof InvalidTypeIdException e && e.getTypeId() != null) {
            return Optional.of(unknown(Form.CHOICE, e.getBaseType().getRawClass(), e.getTypeId()));
        }
        if (cause instanceof InvalidFormatException e && e.getTargetType().isEnum()) {
            return Optional.of(unknown(Form.ENUM, e.getTargetType(), e.getValue()));
        }
        if (!(cause instanceof JsonMappingException e) || !isTooLarge(e)) return Optional.empty();
        return Optional.of("so large a number" + JsonType.path(e));
    }

    /** A later release may have widened the type. */
    private static boolean isTooLarge(JsonMappingException e) {
        return e.getCause() instanceof InputCoercionException
                || (e instanceof InvalidFormatException key
                        && INTEGERS.contains(key.getTargetType())
                        && String.valueOf(key.getValue()).matches("-?[0-9]{1,19}"));
    }

    private static String unknown(Form form, Class<?> owner, Object name) {
        return "the " + form.member() + " " + ValueText.of(name) + " of " + owner.getSimpleName();
    }

    private final class Search {
        private final Map<String, List<Gap>> byOwner;
        private Gap found;

        Search(Map<String, List<Gap>> byOwner) {
            this.byOwner = byOwner;
        }

        /** {@code inKey} is true within the key of a map, which is always read strictly. */
        boolean finds(String owner, String member, Object declared, boolean inKey) {
            // A subclass that no annotation names is written as its declared type, or not at all.
            if (member == null) return false;
            boolean isNull = declared == null || declared instanceof ShapeWalk.OmittedNull;
            TypeGraph.Type of = graph.types().get(owner);
            String named = of.members().getOrDefault(member, TypeGraph.ANY);
            Object value = isNull ? null : content(declared);
            if (TypeGraph.isWrapped(named)) value = unwrapped(value);
            for (Gap gap : byOwner.getOrDefault(owner, List.of())) {
                if (!gap.member().equals(member) || (isIgnored(gap) && !inKey)) continue;
                if (gap.isOfNull() ? !isNull : value != null && gap.fits(value)) continue;
                if (declared instanceof ShapeWalk.OmittedNull && !gap.isOfNull()) continue;
                found = gap;
                return true;
            }
            if (value == null) return false;
            String type = TypeGraph.unwrapped(named);
            ShapeWalk.Parts parts = walk.partsOf(type);
            if (parts == null) return false;
            boolean key = of.form() == Form.MAP && member.equals(TypeGraph.KEY);
            if (key && finds(type, ShapeWalk.AS_TEXT, null, true)) return true;
            return parts.any(value, (name, part) -> finds(type, name, part, inKey || key));
        }
    }

    @SuppressWarnings("ReferenceEquality") // the walk returns its argument for any other class
    private Object unwrapped(Object value) {
        Object inner = walk.unwrapped(value);
        return inner == value ? value : unwrapped(content(inner));
    }

    private static Object content(Object value) {
        if (value instanceof Optional<?> some) return content(some.orElse(null));
        if (value instanceof OptionalInt some) return some.orElse(0);
        return value instanceof OptionalLong some ? some.orElse(0) : value;
    }
}
