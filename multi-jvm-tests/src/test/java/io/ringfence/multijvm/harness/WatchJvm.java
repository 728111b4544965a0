package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The command {@code watch}, in a JVM of its own. */
public final class WatchJvm implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final NodeProcess process;

    private WatchJvm(NodeProcess process) {
        this.process = process;
    }

    /** A change that the command printed. */
    public record Change(String key, long index) {}

    /**
     * @param first the node that it contacts first; it also knows the others
     * @param from the first index to watch
     */
    public static WatchJvm start(TestCluster cluster, Node first, String prefix, long from) {
        // Marks the command line, so that the cluster's cleanup finds the process.
        String name = "watch-" + from;
        String home = "-Dringfence.home=" + cluster.directory() + "/" + name;
        List<String> words = new ArrayList<>(SharedClasses.options());
        words.addAll(List.of(home, "-jar", NodeProcess.jar().toString(), "watch"));
        words.addAll(List.of(prefix, "--json", "--from", Long.toString(from)));
        words.addAll(List.of("--url", url(first), "--also", others(cluster, first)));
        return new WatchJvm(NodeProcess.launch(words, cluster.directory(), name));
    }

    private static String others(TestCluster cluster, Node first) {
        return cluster.others(first.replica()).stream()
                .map(WatchJvm::url)
                .collect(Collectors.joining(","));
    }

    private static String url(Node node) {
        return "http://127.0.0.1:" + node.httpPort();
    }

    /** All changes that it printed, in order. */
    public List<Change> changes() {
        return process.output().stream()
                .filter(line -> line.startsWith("{") && line.endsWith("}"))
                .map(WatchJvm::change)
                .toList();
    }

    private static Change change(String line) {
        try {
            JsonNode change = JSON.readTree(line);
            return new Change(
                    change.required("key").textValue(), change.required("index").longValue());
        } catch (JsonProcessingException e) {
            throw new AssertionError("no change: " + line, e);
        }
    }

    public List<String> errorOutput() {
        return process.errorOutput();
    }

    @Override
    public void close() {
        process.kill();
    }
}
