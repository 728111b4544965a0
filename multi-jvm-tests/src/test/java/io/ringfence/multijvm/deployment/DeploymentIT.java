package io.ringfence.multijvm.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.MemberRequests;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the files in {@code deploy}, as far as possible without Kubernetes or systemd. */
class DeploymentIT {
    private static final Path FILES = Path.of("../deploy");
    private static final Manifest MANIFEST = Manifest.read(FILES.resolve("kubernetes.yaml"));

    /** Stands for the container's file system. */
    @TempDir Path root;

    @Test
    @DisplayName(
            "the manifest's pods, with addresses of this machine, form a group after init; it is"
                    + " scaled from three to five and back")
    void thePodsFormAGroupThatIsScaled() {
        List<String> three = MANIFEST.pods();
        List<String> five = MANIFEST.pods(5);
        List<String> further = five.subList(three.size(), five.size());
        String[] changed = further.toArray(String[]::new);
        try (Pods pods = new Pods(MANIFEST, five, root)) {
            pods.listenOnTheNetwork();
            three.forEach(pods::start);
            Await.until(
                    "the group waits for init",
                    TestCluster.FORMING,
                    () ->
                            pods.process("ringfence-2").output().stream()
                                    .anyMatch(line -> line.contains("is not initialized")));
            assertThat(three).noneMatch(pods::isReady);
            assertThat(pods.init("ringfence-2")).contains("Created the group registry");
            three.forEach(pods::awaitReady);
            Await.done("k is written", () -> pods.client("ringfence-1").put("k", "v"));
            assertThat(read(pods, "ringfence-2", "linearizable")).isEqualTo("v");

            MemberRequests members = new MemberRequests(() -> pods.client("ringfence-0"));
            further.forEach(pods::start);
            assertThat(members.change("add", changed)).isEqualTo(three);
            assertThat(members.change("promote", changed)).isEqualTo(five);
            further.forEach(pods::awaitReady);
            assertThat(read(pods, "ringfence-4", "local")).isEqualTo("v");

            assertThat(members.change("remove", changed)).isEqualTo(three);
            for (String pod : further) {
                assertThat(pods.process(pod).exitCode(TestCluster.FORMING)).isZero();
            }
            // A container that exits is restarted until its pod is deleted.
            pods.start("ringfence-3");
            pods.awaitAlive("ringfence-3");
            pods.delete(List.of("ringfence-3"));
            assertThat(members.change("remove", changed)).isEqualTo(three);
            assertThat(read(pods, "ringfence-2", "linearizable")).isEqualTo("v");
            pods.delete(three);
        }
    }

    private static String read(Pods pods, String pod, String consistency) {
        return Await.done("k is read", () -> pods.client(pod).get("k", consistency)).text();
    }

    @Test
    @DisplayName("each variable in the files is an option of the node command")
    void eachVariableIsAnOption() throws IOException {
        NodeProcess asked = NodeProcess.start(List.of("node", "--help"), root, "help");
        assertThat(asked.exitCode(TestCluster.FORMING)).isZero();
        String help = String.join("\n", asked.output());
        List<String> named =
                Stream.concat(
                                MANIFEST.environment("ringfence-0").keySet().stream(),
                                settings("node.env").keySet().stream())
                        .distinct()
                        .toList();
        assertThat(named).hasSizeGreaterThan(8);
        for (String variable : named) {
            String option = variable.replaceFirst("^RINGFENCE_", "").toLowerCase(Locale.ROOT);
            assertThat(help).containsPattern("--" + option.replace('_', '-') + "[=\\]]");
        }
    }

    @Test
    @DisplayName("the manifest gives each replica a stable id and a volume, and keeps a quorum")
    void theManifestIsConsistent() {
        JsonNode set = MANIFEST.set();
        Map<String, String> variables = MANIFEST.environment("ringfence-1");
        assertThat(variables.get("RINGFENCE_REPLICA")).isEqualTo("ringfence-1");
        assertThat(variables.get("RINGFENCE_HOST")).isEqualTo("ringfence-1.ringfence-nodes");
        assertThat(variables.get("RINGFENCE_VOTERS").split(","))
                .containsExactlyElementsOf(MANIFEST.pods());
        String service = set.at("/spec/serviceName").asText();
        assertThat(variables.get("RINGFENCE_SEEDS").split(","))
                .containsExactlyElementsOf(
                        MANIFEST.pods().stream()
                                .map(pod -> pod + "." + service + ":25520")
                                .toList());
        JsonNode nodes = MANIFEST.object("Service", service);
        assertThat(nodes.at("/spec/clusterIP").asText()).isEqualTo("None");
        assertThat(nodes.at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();
        assertThat(set.at("/spec/podManagementPolicy").asText()).isEqualTo("Parallel");
        assertThat(set.at("/spec/updateStrategy/type").asText()).isEqualTo("OnDelete");
        assertThat(MANIFEST.pod().path("enableServiceLinks").asBoolean(true)).isFalse();
        JsonNode data = MANIFEST.container().at("/volumeMounts/0");
        assertThat(data.path("name").asText())
                .isEqualTo(set.at("/spec/volumeClaimTemplates/0/metadata/name").asText());
        assertThat(variables.get("RINGFENCE_DATA_DIR"))
                .startsWith(data.path("mountPath").asText() + "/");
        int lost =
                MANIFEST.object("PodDisruptionBudget", "ringfence")
                        .at("/spec/maxUnavailable")
                        .asInt();
        assertThat(2 * (MANIFEST.pods().size() - lost)).isGreaterThan(MANIFEST.pods().size());
        for (JsonNode object : MANIFEST.objects()) {
            JsonNode selector = object.at("/spec/selector");
            JsonNode labels = selector.has("matchLabels") ? selector.path("matchLabels") : selector;
            assertThat(labels).isEqualTo(set.at("/spec/template/metadata/labels"));
        }
    }

    @Test
    @DisplayName("the unit runs the node command with an environment file, and stops it gracefully")
    void theUnitStartsANode() throws IOException {
        Map<String, String> unit = settings("ringfence.service");
        assertThat(unit.get("ExecStart")).endsWith("-jar /opt/ringfence/ringfence.jar node");
        assertThat(unit.get("EnvironmentFile")).isEqualTo("/etc/ringfence/node.env");
        assertThat(unit.get("User")).isNotEqualTo("root");
        assertThat(unit.get("KillMode")).isEqualTo("mixed");
        assertThat(unit.get("SuccessExitStatus")).isEqualTo(Integer.toString(Pods.TERMINATED));
        assertThat(settings("node.env").get("RINGFENCE_DATA_DIR"))
                .isEqualTo("/var/lib/" + unit.get("StateDirectory"));
    }

    @Test
    @DisplayName("the steps for systemd create every file that the node reads")
    void theStepsCreateEachFile() throws IOException {
        String steps =
                Files.readAllLines(FILES.resolve("ringfence.service")).stream()
                        .filter(line -> line.startsWith("#   "))
                        .collect(Collectors.joining("\n"));
        assertThat(steps)
                .contains("/opt/ringfence/ringfence.jar")
                .contains(settings("ringfence.service").get("EnvironmentFile"))
                .contains(settings("node.env").get("RINGFENCE_SECRETS_DIR"));
    }

    @Test
    @DisplayName("the manifest uses the image that the Containerfile's command builds")
    void theManifestUsesTheBuiltImage() throws IOException {
        String image = MANIFEST.container().path("image").asText();
        assertThat(Files.readString(FILES.resolve("Containerfile"))).contains(" -t " + image + " ");
    }

    @Test
    @DisplayName("a node uses G1 even on a machine that is not server-class")
    void theCollectorIsNamed() throws IOException {
        for (String file : List.of("Containerfile", "ringfence.service")) {
            String command = Files.readString(FILES.resolve(file));
            List<String> asked =
                    new ArrayList<>(
                            List.of(
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString()));
            asked.add("-XX:+NeverActAsServerClassMachine");
            Pattern.compile("-X[\\w:+=-]+")
                    .matcher(command)
                    .results()
                    .forEach(o -> asked.add(o.group()));
            asked.addAll(List.of("-XX:+PrintFlagsFinal", "-version"));
            Process java = new ProcessBuilder(asked).redirectErrorStream(true).start();
            String flags = new String(java.getInputStream().readAllBytes(), UTF_8);
            assertThat(flags).as(file).containsPattern("UseG1GC +(:)?= true");
        }
    }

    /** Parses NAME=VALUE lines. The last value of a name wins. */
    private static Map<String, String> settings(String file) throws IOException {
        Map<String, String> all = new LinkedHashMap<>();
        for (String line : Files.readAllLines(FILES.resolve(file))) {
            int equals = line.indexOf('=');
            if (line.startsWith("#") || equals < 0) continue;
            all.put(line.substring(0, equals), line.substring(equals + 1));
        }
        return all;
    }
}
