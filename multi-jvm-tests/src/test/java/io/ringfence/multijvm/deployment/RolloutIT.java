package io.ringfence.multijvm.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manifest and {@code rollout.sh} with Kubernetes' own controllers and real nodes, but
 * without containers, volumes or DNS. Needs {@code etcd}, {@code kube-apiserver}, {@code
 * kube-controller-manager} and {@code kubectl} on the PATH.
 */
@Tag("release")
class RolloutIT {
    private static final Path FILES = Path.of("../deploy").toAbsolutePath();
    private static final Manifest MANIFEST = Manifest.read(FILES.resolve("kubernetes.yaml"));
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir Path root;

    private ControlPlane cluster;
    private Kubelet kubelet;

    @Test
    @DisplayName("a rollout stops no pod while another is down, and all pods start together")
    void aRolloutKeepsTheQuorum() throws Exception {
        try (ControlPlane plane = new ControlPlane(root);
                Pods pods = new Pods(MANIFEST, MANIFEST.pods(), root)) {
            cluster = plane;
            kubelet = new Kubelet(cluster, pods);
            cluster.start();
            applyOverAManifestWithRollingUpdates();
            awaitReady(MANIFEST.pods());
            Await.done("k is written", () -> pods.client("ringfence-1").put("k", "v"));

            aRolloutWaitsForABrokenPod();
            aRolloutObeysTheBudget();
            assertThat(rollout(LIMIT, 0)).contains("all 3 pods of ringfence are up to date");
            assertThat(kubelet.deletions())
                    .containsExactly(
                            "ringfence-0 beside [ringfence-1, ringfence-2]",
                            "ringfence-2 beside [ringfence-0, ringfence-1]",
                            "ringfence-1 beside [ringfence-0, ringfence-2]");

            cluster.kubectl("delete", "pods", "--all", "--wait=false");
            awaitReady(List.of());
            awaitReady(MANIFEST.pods());
            assertThat(
                            Await.done(
                                            "k is read",
                                            () ->
                                                    pods.client("ringfence-2")
                                                            .get("k", "linearizable"))
                                    .text())
                    .isEqualTo("v");
        }
    }

    private void applyOverAManifestWithRollingUpdates() throws Exception {
        String manifest = Files.readString(FILES.resolve("kubernetes.yaml"));
        cluster.send("apply", manifest.replaceFirst("(?m)^  updateStrategy:.*\n(    .*\n)*", ""));
        assertThat(rollout(LIMIT, 1)).contains("is RollingUpdate: set it to OnDelete");
        cluster.send("apply", manifest);
    }

    /** A rolling update of Kubernetes would start with ringfence-2. */
    private void aRolloutWaitsForABrokenPod() {
        kubelet.breakDown("ringfence-0");
        awaitReady(List.of("ringfence-1", "ringfence-2"));
        cluster.kubectl("rollout", "restart", "statefulset/ringfence");
        Process script = startRollout(LIMIT);
        Await.until("a pod is replaced", LIMIT, () -> !stepAndListDeletions().isEmpty());
        script.destroy();
        assertThat(kubelet.deletions())
                .containsExactly("ringfence-0 beside [ringfence-1, ringfence-2]");
        assertThat(rollout(Duration.ofSeconds(3), 1)).contains("for ringfence-0 to be ready");
        kubelet.repair("ringfence-0");
        awaitReady(MANIFEST.pods());
    }

    private void aRolloutObeysTheBudget() {
        allowUnavailable(0);
        assertThat(rollout(Duration.ZERO, 1)).contains("disruption budget");
        allowUnavailable(1);
    }

    private void allowUnavailable(int pods) {
        String patch = "{\"spec\": {\"maxUnavailable\": " + pods + "}}";
        cluster.kubectl("patch", "pdb", "ringfence", "--patch", patch);
    }

    private List<String> stepAndListDeletions() {
        kubelet.step();
        return kubelet.deletions();
    }

    private void awaitReady(List<String> pods) {
        Await.until("exactly " + pods + " are ready", LIMIT, () -> kubelet.step().equals(pods));
    }

    private Process startRollout(Duration timeout) {
        String limit = "ROLLOUT_TIMEOUT_SECONDS=" + timeout.toSeconds();
        return cluster.start("rollout", "env", limit, FILES + "/rollout.sh", "ringfence");
    }

    /** Returns the script's output. */
    private String rollout(Duration timeout, int exitCode) {
        Process script = startRollout(timeout);
        Await.until(
                "the script exits",
                LIMIT,
                () -> {
                    kubelet.step();
                    return !script.isAlive();
                },
                () -> cluster.output("rollout"));
        assertThat(script.exitValue()).as(cluster.output("rollout")).isEqualTo(exitCode);
        return cluster.output("rollout");
    }
}
