package io.ringfence.testkit;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Lists the type and fields that a command or event uses, so that new ones are detected. */
final class UsedFields {
    private static final List<Object> DEFAULTS =
            List.of(false, 0, 0L, 0.0, "", List.of(), Set.of(), Map.of(), Optional.empty());

    private UsedFields() {}

    /** The value's type, and those record fields that do not have a default or empty value. */
    static Set<String> names(Object value) {
        String type =
                value instanceof Enum<?> each ? each.name() : value.getClass().getSimpleName();
        Set<String> names = new TreeSet<>(Set.of(type));
        if (!value.getClass().isRecord()) return names;
        for (RecordComponent each : value.getClass().getRecordComponents()) {
            if (hasNonDefaultValue(each.getAccessor(), value)) {
                names.add(type + "." + each.getName());
            }
        }
        return names;
    }

    private static boolean hasNonDefaultValue(Method component, Object value) {
        try {
            if (!component.trySetAccessible()) return false;
            Object part = component.invoke(value);
            return part != null && !DEFAULTS.contains(part);
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }
}
