package io.ringfence.hosts;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application in a fat jar that lost some libraries' {@code reference.conf}. */
class LostDefaultsTest {
    private static final Config REPLICA = ConfigFactory.parseString("ringfence.replica = r1");

    /** Finds only some of the files with that name. */
    private static final class Jar extends ClassLoader {
        private final String name;
        private final Predicate<URL> kept;

        private Jar(String name, Predicate<URL> kept) {
            super(LostDefaultsTest.class.getClassLoader());
            this.name = name;
            this.kept = kept;
        }

        @Override
        public Enumeration<URL> getResources(String asked) throws IOException {
            List<URL> all = Collections.list(super.getResources(asked));
            return Collections.enumeration(
                    asked.equals(name) ? all.stream().filter(kept).toList() : all);
        }

        @Override
        public URL getResource(String asked) {
            return asked.equals(name) ? null : super.getResource(asked);
        }
    }

    private static void loadFrom(Jar jar) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(jar);
        try {
            RingfenceConfig.load(REPLICA);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "akka-actor-typed",
                "akka-cluster",
                "akka-cluster-tools",
                "akka-cluster-typed",
                "akka-persistence",
                "akka-persistence-jdbc",
                "akka-persistence-typed",
                "akka-remote",
                "akka-stream"
            })
    void theLibraryIsNamed(String library) {
        Jar jar = new Jar("reference.conf", url -> !url.toString().contains("/" + library + "_"));
        assertThatThrownBy(() -> loadFrom(jar))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("the default settings of " + library + " are missing")
                .hasMessageContaining("AppendingTransformer");
    }

    /** Maven's shade plugin keeps the first one, unless it is told otherwise. */
    @Test
    void allButOneCanBeLost() {
        Jar jar = new Jar("reference.conf", url -> url.toString().contains("/akka-actor_"));
        assertThatThrownBy(() -> loadFrom(jar))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("akka-remote", "ringfence-node", "ringfence-api");
    }

    /** Akka has its version in a file of its own. */
    @Test
    void theVersionCanBeLost() {
        Jar jar = new Jar("version.conf", url -> false);
        assertThatThrownBy(() -> loadFrom(jar))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("the default settings of akka-actor are missing");
    }
}
