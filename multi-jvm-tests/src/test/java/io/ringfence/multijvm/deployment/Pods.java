package io.ringfence.multijvm.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hc.client5.http.classic.methods.HttpGet;

/** Runs the pods of a manifest as local processes, with local addresses. */
final class Pods implements AutoCloseable {
    /** The exit code of a JVM after SIGTERM. */
    static final int TERMINATED = 143;

    private final Manifest manifest;
    private final Path root;
    private final Path secrets;
    private final ClientAccess access;
    private final Map<String, String> addresses = new LinkedHashMap<>();
    private final Map<String, Integer> http = new LinkedHashMap<>();
    private final Map<String, NodeProcess> processes = new TreeMap<>();
    private boolean onNetwork;

    /**
     * @param pods every pod that the test may start
     * @param root the parent directory of their volumes
     */
    Pods(Manifest manifest, List<String> pods, Path root) {
        this.manifest = manifest;
        this.root = root;
        this.secrets = root.resolve("secrets/node");
        List<String> line = List.of("secrets", secrets.getParent().toString(), "--hosts=ringfence");
        // With the JVM's verifier, which notices a class that the jar leaves out of Bouncy Castle.
        NodeProcess writing = NodeProcess.start(List.of(), line, root.resolve("logs"), "secrets");
        assertThat(writing.exitCode(TestCluster.FORMING)).as(() -> writing.lastLines(30)).isZero();
        this.access =
                ClientAccess.of(
                        List.of(
                                "--tls-ca",
                                secrets.resolve("ca.crt").toString(),
                                "--http-token-file",
                                secrets.resolve("token").toString()));
        for (String pod : pods) {
            addresses.put(nameOf(pod), "127.0.0.1:" + Ports.free());
            http.put(pod, Ports.free());
        }
    }

    private String nameOf(String pod) {
        return pod + "." + manifest.set().at("/spec/serviceName").asText() + ":25520";
    }

    /** Runs the pod's container, on its previous volume if it had one. */
    void start(String pod) {
        Map<String, String> variables = manifest.environment(pod);
        variables.replaceAll((name, value) -> here(value));
        String address = addresses.get(nameOf(pod));
        variables.replace("RINGFENCE_HOST", "127.0.0.1");
        variables.replace("RINGFENCE_PORT", address.substring(address.indexOf(':') + 1));
        String bind = variables.get("RINGFENCE_BIND").replaceFirst(":.*", "");
        variables.replace(
                "RINGFENCE_BIND", onNetwork ? address.replace("127.0.0.1", bind) : address);
        variables.replace("RINGFENCE_HTTP_HOST", "127.0.0.1");
        variables.replace("RINGFENCE_HTTP_PORT", http.get(pod).toString());
        variables.replace("RINGFENCE_SECRETS_DIR", secrets.toString());
        variables.replace("RINGFENCE_DATA_DIR", dataDirectory(pod).toString());
        List<String> words =
                Stream.concat(
                                SharedClasses.options().stream(),
                                Stream.of(
                                        NodeProcess.databaseTemplate(),
                                        "-jar",
                                        NodeProcess.jar().toString(),
                                        argument()))
                        .toList();
        processes.put(pod, NodeProcess.launch(words, variables, root.resolve("logs"), pod));
    }

    /** The nodes listen where the manifest says, although all traffic stays on loopback. */
    void listenOnTheNetwork() {
        onNetwork = true;
    }

    /** Runs {@code ringfence init} against the pod, and returns its output. */
    String init(String pod) {
        String url = "--url=https://127.0.0.1:" + http.get(pod);
        List<String> line = List.of("init", url, "--secrets-dir=" + secrets);
        NodeProcess init = NodeProcess.start(line, root.resolve("logs"), "init");
        assertThat(init.exitCode(TestCluster.FORMING))
                .as(() -> init.lastLines(30) + process(pod).lastLines(60))
                .isZero();
        return String.join("\n", init.output());
    }

    private String argument() {
        return manifest.container().at("/args/0").asText();
    }

    private String here(String value) {
        String text = value;
        for (Map.Entry<String, String> each : addresses.entrySet()) {
            text = text.replace(each.getKey(), each.getValue());
        }
        return text;
    }

    private Path dataDirectory(String pod) {
        return root.resolve(pod).resolve("replica");
    }

    NodeProcess process(String pod) {
        return processes.get(pod);
    }

    NodeClient client(String pod) {
        return NodeClient.at(http.get(pod), access);
    }

    /** Waits until all probes of the pod succeed. */
    void awaitReady(String pod) {
        awaitAlive(pod);
        await(pod, "readinessProbe");
    }

    /** Waits until the liveness probe succeeds. */
    void awaitAlive(String pod) {
        await(pod, "startupProbe");
        await(pod, "livenessProbe");
    }

    boolean isReady(String pod) {
        return passes(pod, "readinessProbe");
    }

    private boolean passes(String pod, String probe) {
        JsonNode get = manifest.container().at("/" + probe + "/httpGet");
        String scheme = get.path("scheme").asText("HTTP").toLowerCase(Locale.ROOT);
        return status(scheme + "://127.0.0.1:" + http.get(pod) + get.path("path").asText()) == 200;
    }

    private void await(String pod, String probe) {
        Await.until(
                pod + " answers its " + probe,
                TestCluster.FORMING,
                () -> passes(pod, probe),
                () -> process(pod).lastLines(30));
    }

    /** The status for a probe, which sends no token. */
    private int status(String url) {
        try {
            return access.http().send(new HttpGet(url), Duration.ofSeconds(3)).status();
        } catch (IOException e) {
            return 0;
        }
    }

    /** Terminates the pods at once, and expects them to exit within their grace period. */
    void delete(List<String> pods) {
        Duration grace =
                Duration.ofSeconds(manifest.pod().path("terminationGracePeriodSeconds").asLong());
        pods.forEach(pod -> process(pod).terminate());
        pods.forEach(pod -> assertThat(process(pod).exitCode(grace)).isIn(0, TERMINATED));
    }

    @Override
    public void close() {
        processes.values().forEach(NodeProcess::kill);
        for (String pod : processes.keySet()) ProcessSet.database(dataDirectory(pod)).kill();
    }
}
