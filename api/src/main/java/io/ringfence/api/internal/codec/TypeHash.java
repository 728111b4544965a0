package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Hashes the names and types of all fields of a type, recursively. */
public final class TypeHash {
    private final SerializationConfig config;
    private final Set<JavaType> seen = new HashSet<>();
    private final StringBuilder text;

    /**
     * @param format what else the JSON depends on
     */
    public TypeHash(SerializationConfig config, String format) {
        this.config = config;
        this.text = new StringBuilder(format);
    }

    /** The same on every JVM; not negative. */
    public int of(JavaType type) {
        add(type);
        return text.toString().hashCode() & Integer.MAX_VALUE;
    }

    private void add(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (type.isContainerType() || (raw == Optional.class && type.isReferenceType())) {
            text.append('[');
            if (type.getKeyType() != null) add(type.getKeyType());
            add(type.getContentType());
            text.append(']');
        } else if (type.isPrimitive() || raw.getName().startsWith("java.") || !seen.add(type)) {
            text.append(raw.getName()).append(';');
        } else {
            text.append('{');
            if (type.isEnumType()) {
                // Its JSON names the class once a constant has a body.
                if (raw.isSealed()) text.append(raw.getName()).append(':');
                for (Object constant : raw.getEnumConstants()) text.append(constant).append(',');
            } else if (raw.isSealed()) {
                for (Class<?> each : raw.getPermittedSubclasses()) {
                    text.append(each.getSimpleName()).append(':');
                    add(config.constructType(each));
                }
            } else {
                addFields(type);
            }
            text.append('}');
        }
    }

    private void addFields(JavaType type) {
        for (BeanPropertyDefinition each : config.introspect(type).findProperties()) {
            text.append(each.getName()).append(':');
            add(each.getPrimaryType());
        }
    }
}
