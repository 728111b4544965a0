package io.ringfence.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import io.ringfence.internal.node.partition.RestoreMark;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

class SpringSettingsTest {
    private static SpringSettings of(String yaml, Map<String, Object> variables)
            throws IOException {
        StandardEnvironment environment = new StandardEnvironment();
        new YamlPropertySourceLoader()
                .load(
                        "application.yml",
                        new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
                .forEach(environment.getPropertySources()::addLast);
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment
                .getPropertySources()
                .replace(name, new SystemEnvironmentPropertySource(name, variables));
        environment
                .getPropertySources()
                .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        ConfigurationPropertySources.attach(environment);
        return new SpringSettings(environment);
    }

    private static Config read(String yaml) throws IOException {
        return of(yaml, Map.of()).read();
    }

    @Test
    void everySettingWorksInYaml() throws IOException {
        Config defaults = SpringSettings.defaults();
        List<String> paths = SpringSettings.knownPaths(defaults);

        Config read =
                read(paths.stream().map(path -> path + ": \"7\"\n").collect(Collectors.joining()));

        assertThat(paths)
                .hasSizeGreaterThan(90)
                .allSatisfy(path -> assertThat(read.getAnyRef(path)).isIn("7", List.of("7")));
    }

    @Test
    void valuesAreReadAsPeopleWriteThem() throws IOException {
        Config read =
                read(
                        """
                        \uFEFFringfence:\r
                          voters: r1, r2\r
                          inspector: on\r
                          heap.full: off\r
                          sessions:\r
                            timeToLive: 90s\r
                          node:\r
                            data-dir: data/${ringfence.voters}\r
                          outbox:\r
                        akka.cluster.roles: [jobs]\r
                        """);

        assertThat(read.getStringList("ringfence.voters")).containsExactly("r1", "r2");
        assertThat(read.getBoolean("ringfence.inspector")).isTrue();
        assertThat(read.getString("ringfence.heap.full")).isEqualTo("off");
        assertThat(read.getDuration("ringfence.sessions.time-to-live")).hasSeconds(90);
        assertThat(read.getString("ringfence.node.data-dir")).isEqualTo("data/r1, r2");
        assertThat(read.getStringList("akka.cluster.roles")).containsExactly("jobs");
    }

    @Test
    void aVariableOverridesTheFileAndOneOfKubernetesIsNoError() throws IOException {
        Config read =
                of(
                                "ringfence.node.http-port: 1",
                                Map.of(
                                        "RINGFENCE_NODE_HTTPPORT",
                                        "2",
                                        "RINGFENCE_SERVICE_HOST",
                                        "x"))
                        .read();

        assertThat(read.getInt("ringfence.node.http-port")).isEqualTo(2);
    }

    @Test
    void anUnknownKeyIsAnErrorWithItsLine() {
        assertThatThrownBy(() -> read("ringfence:\n  outbox:\n    sise: 1 MiB"))
                .hasMessageContainingAll(
                        "ringfence.outbox.sise", "3:11", "did you mean ringfence.outbox.size?");
    }

    @Test
    void aSettingThatNothingReadsIsAnError() {
        assertThatThrownBy(() -> of("ringfence.profile: fast", Map.of()).requireNone())
                .hasMessageContaining("nothing reads ringfence.profile");
    }

    @Test
    void anIncompleteGroupIsNotStartedAsAGroupOfOne() {
        assertThatThrownBy(() -> new StarterNode(read("ringfence.node.seeds: [a:1, b:1]")))
                .hasMessageContaining("set ringfence.voters");
        assertThatThrownBy(() -> new StarterNode(read("ringfence.voters: [r1, r2]")))
                .hasMessageContaining("set ringfence.replica");
        assertThatThrownBy(
                        () -> new StarterNode(read("ringfence: {voters: [r1, r2], replica: r1}")))
                .hasMessageContaining("set ringfence.node.seeds");
    }

    @Test
    void entitiesCanHaveAnotherNumberOfPartitionsThanOtherBeans() throws IOException {
        StarterNode node =
                new StarterNode(read("ringfence.node: {partitions: 8, entity-partitions: 2}"));

        assertThat(node.entityPartitions()).isEqualTo(2);
        assertThat(node.partitions("ledger")).isEqualTo(8);
    }

    @Test
    void aForgottenNumberOfPartitionsIsNamedAfterARestore(@TempDir Path data) throws IOException {
        new RestoreMark("b1", 6, List.of("r1"), true).write(data, "ledger");
        StarterNode node = new StarterNode(read("ringfence.node.data-dir: " + data));

        assertThatThrownBy(() -> node.partitions("ledger"))
                .hasMessageContaining("set ringfence.node.partitions to 6");
    }
}
