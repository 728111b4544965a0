package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.util.LinkedHashSet;
import java.util.Set;

/** How sets and the keys of maps are read. The defaults read what a {@link JsonType} writes. */
public interface JsonDialect {
    JsonDialect CURRENT = new JsonDialect() {};

    /** Chooses the classes for abstract types. */
    default void mapTypes(SimpleModule module) {
        module.addAbstractTypeMapping(Set.class, LinkedHashSet.class);
    }

    /** Wraps the reader of any key. */
    default KeyDeserializer keys(KeyDeserializer found) {
        return new NullKeys.Reader(found);
    }

    /**
     * Wraps the reader of a key that is a record or another value.
     *
     * @param fromText null if the class cannot be created from a text
     */
    default KeyDeserializer valueKeys(
            JavaType type, KeyDeserializer found, KeyDeserializer fromText) {
        return found;
    }
}
