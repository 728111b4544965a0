package io.ringfence.internal.node.runtime;

import io.ringfence.persistence.StartupException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;

/**
 * Akka needs the memory access of {@code sun.misc.Unsafe}. Without it, the creation of an actor
 * system fails halfway, and leaves threads that keep the JVM running.
 */
public final class UnsafeAccess {
    private static final String ALLOW =
            "this JVM denies the memory access of sun.misc.Unsafe, which Akka needs: start it with"
                    + " --sun-misc-unsafe-memory-access=allow";

    private UnsafeAccess() {}

    /** Throws {@link StartupException} unless the JVM allows that access. */
    public static void require() {
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            unsafe.getMethod("arrayBaseOffset", Class.class)
                    .invoke(instance.get(null), byte[].class);
        } catch (InvocationTargetException e) {
            throw new StartupException(ALLOW, e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new StartupException(
                    "this JVM lacks sun.misc.Unsafe, which Akka needs: add the module"
                            + " jdk.unsupported",
                    e);
        }
    }
}
