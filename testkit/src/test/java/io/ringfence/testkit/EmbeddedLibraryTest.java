package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.spi.SLF4JServiceProvider;

/** The dependencies that {@code ringfence-node} adds to an application, such as this module. */
class EmbeddedLibraryTest {
    /** With two backends on the class path, SLF4J picks an arbitrary one. */
    @Test
    void theLibraryAddsNoLoggingBackend() {
        assertThat(ServiceLoader.load(SLF4JServiceProvider.class)).isEmpty();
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
        assertThatThrownBy(() -> Class.forName(type)).isInstanceOf(ClassNotFoundException.class);
    }

    @Test
    void theLibraryAddsAkka() throws ClassNotFoundException {
        assertThat(Class.forName("akka.cluster.Cluster")).isPublic();
    }
}
