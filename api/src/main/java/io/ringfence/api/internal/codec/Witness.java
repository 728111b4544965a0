package io.ringfence.api.internal.codec;

import io.ringfence.api.internal.values.Fields;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Shallow copies of all mutable objects in a value, which show whether it has been changed in
 * place. A value without such objects has the witness null.
 */
@SuppressWarnings("ReferenceEquality") // a witness compares identities
final class Witness {
    /** The value contains an object that is {@link Mutability.Sort#OPAQUE}. */
    static final class Opaque extends IllegalArgumentException {
        private Opaque(Object part) {
            super(part.getClass().getName() + " may be changed in place unnoticed");
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    /** Beyond the nesting of any JSON, so only a cycle of ignored fields reaches it. */
    private static final int DEPTH_MAX = 1_100;

    /** Null if only its parts can change. */
    private final Object subject;

    /** Those whose values the copy has; null for a container. */
    private final Field[] fields;

    private final Object copy;

    /** May be null, and may contain nulls. */
    private final Witness[] parts;

    private Witness(Object subject, Object copy, Witness[] parts) {
        this(subject, null, copy, parts);
    }

    private Witness(Object subject, Field[] fields, Object copy, Witness[] parts) {
        this.fields = fields;
        this.subject = subject;
        this.copy = copy;
        this.parts = parts;
    }

    /**
     * @param spans those within the value, whose elements need not be visited again
     * @throws Opaque if the value can have no witness
     */
    static Witness of(Object value, Span.Placed[] spans) {
        return of(value, spans, 0);
    }

    private static Witness of(Object value, Span.Placed[] spans, int depth) {
        if (value == null || value instanceof String) return null;
        Mutability type = Mutability.of(value.getClass());
        if (type.sort() == Mutability.Sort.CONSTANT) return null;
        if (type.sort() == Mutability.Sort.OPAQUE || depth > DEPTH_MAX) throw new Opaque(value);
        if (type.sort() == Mutability.Sort.FIELDS) return ofFields(value, type, spans, depth);
        if (value instanceof Optional<?> optional) return of(optional.orElse(null), spans, depth);
        if (value.getClass().isArray() && !(value instanceof Object[])) {
            int length = Array.getLength(value);
            Object copy = Array.newInstance(value.getClass().getComponentType(), length);
            System.arraycopy(value, 0, copy, 0, length);
            return new Witness(value, copy, null);
        }
        for (Span.Placed each : spans) {
            if (each.span().container() == value) return each.span().witness();
        }
        Object[] items = itemsOf(value);
        for (Span.Placed each : spans) {
            // A constructor may have copied the container.
            if (each.span().hasExactly(items)) {
                return ofContainer(value, items, each.span().witnesses());
            }
        }
        Witness[] parts = null;
        for (int i = 0; i < items.length; i++) {
            parts = with(parts, items.length, i, of(items[i], spans, depth + 1));
        }
        return ofContainer(value, items, parts);
    }

    private static Witness ofFields(Object value, Mutability type, Span.Placed[] spans, int depth) {
        Field[] reaching = type.reaching();
        Witness[] parts = null;
        for (int i = 0; i < reaching.length; i++) {
            Witness part = of(Fields.get(reaching[i], value), spans, depth + 1);
            parts = with(parts, reaching.length, i, part);
        }
        if (type.variable().length == 0) return all(parts);
        Object[] values = new Object[type.variable().length];
        for (int i = 0; i < values.length; i++) values[i] = Fields.get(type.variable()[i], value);
        return new Witness(value, type.variable(), values, parts);
    }

    /** For a container that has those items, which have those witnesses. */
    static Witness ofContainer(Object container, Object[] items, Witness[] parts) {
        return isPersistent(container) ? all(parts) : new Witness(container, items, parts);
    }

    static boolean isMutable(Object value) {
        try {
            return of(value, Span.NONE) != null;
        } catch (Opaque e) {
            return true;
        }
    }

    static boolean isPersistent(Object container) {
        return Mutability.of(container.getClass()).sort() == Mutability.Sort.PERSISTENT;
    }

    private static Witness all(Witness[] parts) {
        if (parts == null) return null;
        return parts.length == 1 ? parts[0] : new Witness(null, null, parts);
    }

    static Witness both(Witness one, Witness other) {
        if (one == null || other == null) return one == null ? other : one;
        return all(new Witness[] {one, other});
    }

    /** Creates the array only for the first part that is not null. */
    static Witness[] with(Witness[] parts, int count, int index, Witness part) {
        if (part == null) return parts;
        Witness[] all = parts == null ? new Witness[count] : parts;
        all[index] = part;
        return all;
    }

    /** The elements of a collection or an array, or each key of a map followed by its value. */
    static Object[] itemsOf(Object container) {
        if (container instanceof Collection<?> elements) return elements.toArray();
        if (container instanceof Object[] elements) return elements.clone();
        Map<?, ?> map = (Map<?, ?>) container;
        Object[] items = new Object[2 * map.size()];
        int[] at = {0};
        map.forEach(
                (key, value) -> {
                    items[at[0]++] = key;
                    items[at[0]++] = value;
                });
        return items;
    }

    /** Whether the container has those very items, in that order. */
    private static boolean holds(Object container, Object[] items) {
        if (container instanceof ArrayList<?> list) {
            if (list.size() != items.length) return false;
            for (int i = 0; i < items.length; i++) if (list.get(i) != items[i]) return false;
            return true;
        }
        int at = 0;
        if (container instanceof Map<?, ?> map) {
            if (2 * map.size() != items.length) return false;
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                if (entry.getKey() != items[at++] || entry.getValue() != items[at++]) return false;
            }
            return true;
        }
        Collection<?> elements =
                container instanceof Object[] array
                        ? Arrays.asList(array)
                        : (Collection<?>) container;
        if (elements.size() != items.length) return false;
        for (Object each : elements) if (each != items[at++]) return false;
        return true;
    }

    static boolean isIntact(Witness witness) {
        if (witness == null) return true;
        if (witness.subject != null && !witness.matchesCopy()) return false;
        if (witness.parts == null) return true;
        for (Witness part : witness.parts) if (!isIntact(part)) return false;
        return true;
    }

    /** Whether the subject itself is unchanged. */
    boolean matchesCopy() {
        if (!(copy instanceof Object[] values)) return Objects.deepEquals(subject, copy);
        if (fields == null) return holds(subject, values);
        for (int i = 0; i < fields.length; i++) {
            Object now = Fields.get(fields[i], subject);
            boolean same =
                    fields[i].getType().isPrimitive() ? now.equals(values[i]) : now == values[i];
            if (!same) return false;
        }
        return true;
    }
}
