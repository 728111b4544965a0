package io.ringfence.multijvm.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The output of {@code journal inspect} for the replica of a stopped node. */
public record Inspection(JsonNode json) {
    private static final Duration TIMEOUT = TestCluster.FORMING;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Inspects a replica in which nothing may be missing or damaged. */
    public static Inspection ofHealthy(Node node, Path logs) {
        String directory = node.dataDirectory().toString();
        List<String> words = List.of("journal", "inspect", "--json", "--data-dir", directory);
        NodeProcess process = NodeProcess.start(words, logs, "inspect-" + System.nanoTime());
        assertThat(process.exitCode(TIMEOUT)).as(process.lastLines(30)).isZero();
        assertThat(process.output()).hasSize(1);
        try {
            return new Inspection(JSON.readTree(process.output().get(0)));
        } catch (JsonProcessingException e) {
            throw new AssertionError("no JSON: " + process.lastLines(30), e);
        }
    }

    public String remembers() {
        return json.required("remembers").textValue();
    }

    public int events() {
        return json.required("events").intValue();
    }

    /** One line per snapshot, whether it is complete, incomplete or missing. */
    public List<String> snapshots() {
        List<String> lines = new ArrayList<>();
        json.required("snapshots").forEach(line -> lines.add(line.textValue()));
        return lines;
    }
}
