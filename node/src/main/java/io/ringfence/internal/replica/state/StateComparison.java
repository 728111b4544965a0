package io.ringfence.internal.replica.state;

import io.ringfence.api.internal.values.Fields;
import io.ringfence.protocol.internal.log.Growth;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/**
 * Tells whether a state is larger than the one that it was derived from. It follows the fields that
 * hold different objects, and compares the sizes of the collections there. It looks at no element,
 * so its time does not depend on the size of the state.
 */
final class StateComparison {
    /** Ends the walk through a cycle, or through a structure that the application links itself. */
    private static final int OBJECTS_MAX = 256;

    private static final Set<Class<?>> SCALARS =
            Set.of(
                    Boolean.class,
                    Character.class,
                    Byte.class,
                    Short.class,
                    Integer.class,
                    Long.class,
                    Float.class,
                    Double.class,
                    BigInteger.class,
                    BigDecimal.class,
                    UUID.class,
                    OptionalInt.class,
                    OptionalLong.class,
                    OptionalDouble.class);

    private int objects;
    private boolean smaller;
    private boolean larger;

    /** A value was replaced by one of unknown size. A smaller collection outweighs that. */
    private boolean replaced;

    /** An object has no counterpart in the earlier state, and may hold any amount of data. */
    private boolean added;

    private StateComparison() {}

    static Growth of(Object before, Object after) {
        StateComparison comparison = new StateComparison();
        try {
            comparison.compare(before, after);
        } catch (Throwable e) {
            // The application's size() has failed, or a class of the state cannot be inspected.
            return Growth.UNKNOWN;
        }
        return comparison.result();
    }

    private Growth result() {
        if (objects > OBJECTS_MAX) return Growth.UNKNOWN;
        if (larger) return smaller ? Growth.UNKNOWN : Growth.GROWS;
        if (added) return Growth.UNKNOWN;
        if (smaller) return Growth.SHRINKS;
        return replaced ? Growth.UNKNOWN : Growth.NONE;
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged part of a state is the same object
    private void compare(Object before, Object after) {
        if (before == after || ++objects > OBJECTS_MAX) return;
        if (before instanceof Optional<?> was && after instanceof Optional<?> is) {
            compare(was.orElse(null), is.orElse(null));
            return;
        }
        long sizeBefore = size(before);
        long sizeAfter = size(after);
        if (sizeBefore >= 0 && sizeAfter >= 0) {
            smaller |= sizeAfter < sizeBefore;
            larger |= sizeAfter > sizeBefore;
            replaced |= sizeAfter == sizeBefore && sizeAfter > 0;
        } else if (after instanceof String is) {
            replaced |= !(before instanceof String was) || is.length() > was.length();
        } else if (after != null && !isScalar(after)) {
            if (before != null && before.getClass() == after.getClass()) follow(before, after);
            else added = true;
        }
    }

    private void follow(Object before, Object after) {
        Fields fields = Fields.of(after.getClass());
        // The arrays in the trie of another library's collection can shrink when it grows.
        if (!fields.accessible() || (after instanceof Iterable<?> && !(after instanceof Record))) {
            replaced = true;
            return;
        }
        for (Field field : fields.stored()) {
            if (field.getType().isPrimitive()) continue;
            compare(Fields.get(field, before), Fields.get(field, after));
        }
    }

    private static boolean isScalar(Object value) {
        return value instanceof Enum<?>
                || SCALARS.contains(value.getClass())
                || value.getClass().getPackageName().equals("java.time");
    }

    /** The number of elements; 0 for null, and negative for anything but a collection. */
    private static long size(Object value) {
        if (value == null) return 0;
        if (value instanceof Map<?, ?> map) return map.size();
        if (value instanceof Collection<?> collection) return collection.size();
        if (value.getClass().isArray()) return Array.getLength(value);
        return value instanceof scala.collection.Iterable<?> elements ? elements.size() : -1;
    }
}
