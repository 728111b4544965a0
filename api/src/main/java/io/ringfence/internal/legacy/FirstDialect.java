package io.ringfence.internal.legacy;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.ringfence.api.internal.codec.JsonDialect;

/** Reads everything that the first data format wrote, even what its builds could not read. */
enum FirstDialect implements JsonDialect {
    INSTANCE;

    /** Replicas have applied the events of this format with a {@code HashSet}, Jackson's choice. */
    @Override
    public void mapTypes(SimpleModule module) {}

    @Override
    public KeyDeserializer keys(KeyDeserializer found) {
        return found;
    }

    @Override
    public KeyDeserializer valueKeys(
            JavaType type, KeyDeserializer found, KeyDeserializer fromText) {
        return new PrintedKeys(type, fromText == null ? found : fromText);
    }
}
