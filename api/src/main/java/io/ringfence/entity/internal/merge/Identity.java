package io.ringfence.entity.internal.merge;

import io.ringfence.api.internal.codec.JsonTree;
import io.ringfence.api.internal.values.Fields;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * What stays the same when a write changes an element: its field {@code id}, or else its first
 * field together with its first text or id.
 *
 * @param type null unless the element is an object with fields
 * @param named whether the first of the values is a text or an id, and so means the same anywhere
 */
record Identity(Class<?> type, List<Object> values, boolean named) {
    private record Naming(List<Field> fields, boolean named) {}

    private static final ClassValue<Naming> NAMINGS =
            new ClassValue<>() {
                @Override
                protected Naming computeValue(Class<?> type) {
                    return naming(type);
                }
            };

    static Identity of(JsonTree element) {
        Object source = element.source();
        if (element.form() != JsonTree.Form.RECORD || source == null) {
            return new Identity(null, List.of(), false);
        }
        Naming naming = NAMINGS.get(source.getClass());
        List<Object> values = new ArrayList<>(2);
        for (Field each : naming.fields()) values.add(Fields.get(each, source));
        return new Identity(source.getClass(), values, naming.named());
    }

    private static Naming naming(Class<?> type) {
        Fields fields = Fields.of(type);
        List<Field> all = fields.accessible() ? fields.stored() : List.of();
        if (all.isEmpty()) return new Naming(List.of(), false);
        Field id = all.stream().filter(each -> each.getName().equals("id")).findAny().orElse(null);
        Field first = id == null ? all.get(0) : id;
        Field name =
                id == null ? all.stream().filter(Identity::isName).findFirst().orElse(first) : id;
        return new Naming(List.of(first, name), isName(first));
    }

    /** The same for all subtypes; null unless it is named. */
    List<Object> name() {
        return named ? values : null;
    }

    private static boolean isName(Field field) {
        Class<?> type = field.getType();
        return type == String.class
                || type == UUID.class
                || field.getName().equals("id")
                || field.getName().endsWith("Id")
                || type.getSimpleName().endsWith("Id");
    }
}
