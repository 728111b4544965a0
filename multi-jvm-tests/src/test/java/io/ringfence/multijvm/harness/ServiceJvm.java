package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.databind.node.NullNode;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.load.Attempt;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A JVM without a replica. It writes through the actor API as a cluster member, or over HTTP. */
public final class ServiceJvm implements AutoCloseable {
    private static final String NAME = "service";
    private static final String MAIN = "io.ringfence.sample.SampleService";
    private static final Duration END = Duration.ofMinutes(1);

    /** The current build of {@code ringfence-api}. */
    private static final Path API = Path.of("..", "api", "target");

    /** The current build of {@code ringfence-client}. */
    private static final Path CLIENT = Path.of("..", "client", "target");

    private final String name;
    private final NodeProcess process;
    private final Map<String, Long> sentNanos = new HashMap<>();

    private ServiceJvm(String name, NodeProcess process) {
        this.name = name;
        this.process = process;
    }

    public static ServiceJvm start(TestCluster cluster) {
        return start(cluster, NAME, API);
    }

    /**
     * Starts a client outside the cluster, with only {@code ringfence-client} and its dependencies.
     * It writes in a session.
     *
     * @param known the only node whose address it gets
     */
    public static ServiceJvm overHttp(TestCluster cluster, Node known) {
        String name = "client";
        List<String> words = new ArrayList<>(List.of(home(cluster, name), "-cp"));
        words.add(classPath(CLIENT.resolve("test-classes"), CLIENT));
        words.add("io.ringfence.client.SessionWriter");
        words.add("http://127.0.0.1:" + known.httpPort());
        return new ServiceJvm(name, NodeProcess.launch(words, cluster.directory(), name));
    }

    /** Marks the command line, so that the cluster's cleanup finds the process. */
    private static String home(TestCluster cluster, String name) {
        return "-Dringfence.home=" + cluster.directory() + "/" + name;
    }

    /**
     * @param api a build of the module that services depend on
     */
    public static ServiceJvm start(TestCluster cluster, String name, Path api) {
        List<String> first = List.of(Integer.toString(Ports.free()));
        return new ServiceJvm(name, launch(cluster, MAIN, name, first, api));
    }

    /**
     * @param main a test class, which gets its port and the nodes as arguments
     * @param jvm its JVM options
     */
    public static NodeProcess launch(TestCluster cluster, String main, String name, String... jvm) {
        List<String> first = List.of(Integer.toString(Ports.free()));
        return launch(cluster, main, name, first, API, jvm);
    }

    /**
     * @param main a test class
     * @param first the arguments that precede the nodes
     */
    public static NodeProcess launch(
            TestCluster cluster, String main, String name, List<String> first) {
        return launch(cluster, main, name, first, API);
    }

    private static NodeProcess launch(
            TestCluster cluster,
            String main,
            String name,
            List<String> first,
            Path api,
            String... jvm) {
        String classPath = classPath(Path.of("target", "test-classes"), api);
        List<String> words = new ArrayList<>(NodeProcess.UNVERIFIED);
        words.addAll(List.of(jvm));
        words.addAll(List.of(home(cluster, name), "-cp", classPath, main));
        words.addAll(first);
        cluster.nodes().forEach(node -> words.add(node.address()));
        return NodeProcess.launch(words, cluster.directory(), name);
    }

    /** The sample and one module with its dependencies, without any node classes. */
    private static String classPath(Path program, Path module) {
        try {
            return String.join(
                    File.pathSeparator,
                    program.toAbsolutePath().normalize().toString(),
                    module.resolve("classes").toAbsolutePath().normalize().toString(),
                    Files.readString(module.resolve("runtime.classpath")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a write, whose outcome appears in {@link #attempts} later. */
    public void put(String key) {
        sentNanos.put(key, System.nanoTime());
        process.tell(key + " value of " + key);
    }

    /** The writes whose outcome is known, each once. */
    public List<Attempt> attempts() {
        List<Attempt> attempts = new ArrayList<>();
        for (String line : process.output()) {
            String[] words = line.split(" ", 3);
            Long sent = sentNanos.get(words[0]);
            if (sent == null) continue;
            Answer<Written> answer = answer(words[0], words[1], words[2]);
            String value = "value of " + words[0];
            attempts.add(new Attempt(words[0], value, name, answer, sent, System.nanoTime()));
        }
        return attempts;
    }

    private static Answer<Written> answer(String key, String outcome, String rest) {
        if (outcome.equals("unknown")) return new Answer.Unknown<>(rest);
        if (outcome.equals("rejected")) {
            return new Answer.Rejected<>(Answer.UNREACHED, rest, NullNode.getInstance());
        }
        String[] id = rest.split(" ");
        long index = Long.parseLong(id[1]);
        return new Answer.Done<>(new Written(key, index, Long.parseLong(id[0]), index));
    }

    public String name() {
        return name;
    }

    /** Closes the service's input, which stops it. */
    @Override
    public void close() {
        process.endInput(END);
    }
}
