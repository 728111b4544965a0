package io.ringfence.api.internal.codec;

import java.util.Map;
import java.util.Set;

/** The collections of kotlinx.collections.immutable, which need not be on the class path. */
final class KotlinCollections {
    private static final String PACKAGE = "kotlinx.collections.immutable";

    private KotlinCollections() {}

    /** Whether it is one of the library's interfaces, such as {@code PersistentMap}. */
    static boolean isDeclared(Class<?> type) {
        return type.getPackageName().equals(PACKAGE) && type.getEnclosingClass() == null;
    }

    static boolean keepsOrder(Object container) {
        return container
                .getClass()
                .getName()
                .startsWith(PACKAGE + ".implementations.persistentOrdered");
    }

    static boolean isHashed(Object container) {
        return container.getClass().getSimpleName().startsWith("PersistentHash");
    }

    static Object empty(Class<?> declared, boolean hashed) {
        String kind =
                Map.class.isAssignableFrom(declared)
                        ? "Map"
                        : Set.class.isAssignableFrom(declared) ? "Set" : "List";
        try {
            return Class.forName(PACKAGE + ".ExtensionsKt", true, declared.getClassLoader())
                    .getMethod("persistent" + (hashed ? "Hash" : "") + kind + "Of")
                    .invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot create a " + declared.getSimpleName(), e);
        }
    }

    /** Calls {@code builder} of a collection, or {@code build} of its builder. */
    static Object call(Object target, String method) {
        try {
            return target.getClass().getMethod(method).invoke(target);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "cannot call " + method + " of " + target.getClass(), e);
        }
    }
}
