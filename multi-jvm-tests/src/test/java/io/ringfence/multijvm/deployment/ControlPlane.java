package io.ringfence.multijvm.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.UUID;
import java.util.stream.Stream;

/** Kubernetes' API server, and its controllers of StatefulSets and budgets, on loopback. */
final class ControlPlane implements AutoCloseable {
    private static final String KUBECONFIG =
            """
            apiVersion: v1
            kind: Config
            current-context: test
            contexts: [{name: test, context: {cluster: test, user: test}}]
            users: [{name: test, user: {token: "%s"}}]
            clusters:
              - name: test
                cluster: {server: "https://127.0.0.1:%d", certificate-authority: apiserver.crt}
            """;
    private static final String ETCD =
            """
            etcd --data-dir=etcd --listen-client-urls=%1$s --advertise-client-urls=%1$s
            --listen-peer-urls=%2$s --initial-advertise-peer-urls=%2$s
            --initial-cluster=default=%2$s\
            """;
    private static final String API_SERVER =
            """
            kube-apiserver --etcd-servers=%s --secure-port=%d --bind-address=127.0.0.1
            --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --cert-dir=.
            --token-auth-file=tokens --disable-admission-plugins=ServiceAccount
            --service-account-issuer=test --service-account-key-file=public.pem
            --service-account-signing-key-file=private.pem\
            """;
    private static final String CONTROLLERS =
            """
            kube-controller-manager --kubeconfig=kubeconfig --controllers=statefulset,disruption
            --secure-port=0 --leader-elect=false\
            """;

    private final Path root;
    private final Deque<Process> processes = new ArrayDeque<>();

    ControlPlane(Path root) {
        this.root = root;
    }

    void start() throws IOException, GeneralSecurityException {
        int port = Ports.free();
        String token = UUID.randomUUID().toString();
        Files.writeString(root.resolve("tokens"), token + ",test,test,system:masters\n");
        Files.writeString(root.resolve("kubeconfig"), KUBECONFIG.formatted(token, port));
        KeyPair keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
        writeKey("public.pem", "PUBLIC", keys.getPublic().getEncoded());
        writeKey("private.pem", "PRIVATE", keys.getPrivate().getEncoded());
        String etcd = "http://127.0.0.1:" + Ports.free();
        start("etcd", ETCD.formatted(etcd, "http://127.0.0.1:" + Ports.free()).split("\\s"));
        start("api-server", API_SERVER.formatted(etcd, port).split("\\s"));
        Await.until(
                "the API server is ready",
                Duration.ofMinutes(2),
                () -> exitCode(start("kubectl", "kubectl", "get", "namespace", "default")) == 0,
                () -> output("api-server"));
        start("controllers", CONTROLLERS.split("\\s"));
    }

    private void writeKey(String file, String kind, byte[] key) throws IOException {
        String text = "-----BEGIN %1$s KEY-----\n%2$s\n-----END %1$s KEY-----\n";
        Files.writeString(
                root.resolve(file),
                text.formatted(kind, Base64.getMimeEncoder().encodeToString(key)));
    }

    /** Starts a program that knows only this cluster. Its output goes to the file {@code name}. */
    Process start(String name, String... line) {
        ProcessBuilder builder =
                new ProcessBuilder(line)
                        .directory(root.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(root.resolve(name + ".log").toFile());
        builder.environment().put("KUBECONFIG", root.resolve("kubeconfig").toString());
        builder.environment().put("HOME", root.toString());
        try {
            processes.push(builder.start());
            return processes.peek();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String output(String name) {
        return assertThat(root.resolve(name + ".log")).content().actual();
    }

    /** Returns the output of a call that has to succeed. */
    String kubectl(String... arguments) {
        String[] line =
                Stream.concat(Stream.of("kubectl"), Stream.of(arguments)).toArray(String[]::new);
        assertThat(exitCode(start("kubectl", line))).as(() -> output("kubectl")).isZero();
        return output("kubectl");
    }

    /** Runs {@code kubectl VERB} on a file with that content. */
    void send(String verb, String objects) {
        try {
            kubectl(
                    verb,
                    "--filename",
                    Files.writeString(root.resolve("sent"), objects).toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int exitCode(Process process) {
        return process.onExit().join().exitValue();
    }

    @Override
    public void close() {
        processes.forEach(process -> exitCode(process.destroyForcibly()));
    }
}
