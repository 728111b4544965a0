package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.CacheProvider;
import com.fasterxml.jackson.databind.ser.DefaultSerializerProvider;
import com.fasterxml.jackson.databind.ser.SerializerFactory;

/**
 * Writes a view such as {@code map.keySet()} as its declared type. Its class has no type parameters
 * of its own, so Jackson would forget the type of its elements.
 */
final class DeclaredContents extends DefaultSerializerProvider {
    DeclaredContents() {}

    private DeclaredContents(
            SerializerProvider source, SerializationConfig config, SerializerFactory factory) {
        super(source, config, factory);
    }

    @Override
    public DefaultSerializerProvider createInstance(
            SerializationConfig config, SerializerFactory factory) {
        return new DeclaredContents(this, config, factory);
    }

    @Override
    public DefaultSerializerProvider withCaches(CacheProvider caches) {
        return this;
    }

    @Override
    public JavaType constructSpecializedType(JavaType declared, Class<?> actual) {
        // Its writer has to know that it is read back as a collection of kotlinx.
        if (KotlinCollections.isDeclared(declared.getRawClass())) return declared;
        JavaType type = super.constructSpecializedType(declared, actual);
        boolean forgotten =
                declared.isContainerType()
                        && type.isContainerType()
                        && type.getContentType().isJavaLangObject()
                        && !declared.getContentType().isJavaLangObject();
        return forgotten ? declared : type;
    }
}
