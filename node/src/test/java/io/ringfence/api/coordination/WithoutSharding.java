package io.ringfence.api.coordination;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.function.Supplier;

/** Hides the settings of Akka's sharding, which the application does not bring. */
final class WithoutSharding extends ClassLoader {
    private static final String JAR = "akka-cluster-sharding";

    private WithoutSharding(ClassLoader all) {
        super(all);
    }

    /** Configuration that this thread loads meanwhile has no sharding settings. */
    static <T> T start(Supplier<T> start) {
        Thread here = Thread.currentThread();
        ClassLoader all = here.getContextClassLoader();
        here.setContextClassLoader(new WithoutSharding(all));
        try {
            return start.get();
        } finally {
            here.setContextClassLoader(all);
        }
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        List<URL> all = Collections.list(super.getResources(name));
        return Collections.enumeration(
                all.stream().filter(url -> !url.toString().contains(JAR)).toList());
    }
}
