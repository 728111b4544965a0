package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.spi.SLF4JServiceProvider;

/** The dependencies that {@code ringfence-node} adds to an application, such as this module. */
class EmbeddedLibraryTest {
    @AutoClose private final URLClassLoader application = runtimeDependencies();

    private static URLClassLoader runtimeDependencies() {
        try {
            String path = Files.readString(Path.of("target/runtime.classpath")).strip();
            List<URL> jars = new ArrayList<>();
            for (String jar : path.split(File.pathSeparator, -1)) {
                jars.add(Path.of(jar).toUri().toURL());
            }
            return new URLClassLoader(
                    jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** With two backends on the class path, SLF4J picks an arbitrary one. */
    @Test
    void theLibraryAddsNoLoggingBackend() {
        assertThat(
                        application.getResource(
                                "META-INF/services/" + SLF4JServiceProvider.class.getName()))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "akka.http.javadsl.Http",
                "akka.management.javadsl.AkkaManagement",
                "io.micrometer.prometheusmetrics.PrometheusMeterRegistry",
                "picocli.CommandLine"
            })
    void theLibraryAddsNoDependencyOfTheStandaloneApplication(String type) {
        assertThatThrownBy(() -> application.loadClass(type))
                .isInstanceOf(ClassNotFoundException.class);
    }

    @Test
    void theLibraryAddsAkka() throws ClassNotFoundException {
        assertThat(application.loadClass("akka.cluster.Cluster")).isPublic();
    }
}
