package io.ringfence.app.internal.recovery;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.app.internal.support.Console;
import io.ringfence.fence.internal.DurableFile;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.internal.partition.ReplicaFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What one stopped node has of a group with partitions, as the dry run of {@code recover-group}
 * writes it to a file. The file contains no data of the application.
 *
 * @param partitions their number; 0 if the node does not know it
 * @param writtenMillis by that machine's clock
 * @param replicas by the name of their group
 */
record NodeFindings(
        String group,
        String node,
        int partitions,
        long writtenMillis,
        SortedMap<String, ReplicaFinding> replicas) {
    private static final String SUFFIX = ".json";

    private static final ObjectMapper JSON =
            new ObjectMapper()
                    .enable(
                            DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                            DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    static NodeFindings of(StoppedNode node, GroupReplica table, Console console) {
        int partitions = node.partitions();
        List<String> groups = node.groups();
        Console.Progress progress = console.progress("replicas read", groups.size());
        SortedMap<String, ReplicaFinding> replicas = new TreeMap<>();
        for (String group : groups) {
            replicas.put(group, ReplicaFinding.of(node.state(group), node.flaw(group)));
            progress.at(replicas.size());
        }
        String name = table.replica().name();
        return new NodeFindings(
                table.group(), name, partitions, System.currentTimeMillis(), replicas);
    }

    Optional<ReplicaFinding> replica(String name) {
        return Optional.ofNullable(replicas.get(name));
    }

    /** The node ran until at least this time. The group's clock may be ahead of the machine's. */
    long activeMillis() {
        long newest =
                replicas.values().stream().mapToLong(ReplicaFinding::stampMillis).max().orElse(0);
        return Math.min(newest, writtenMillis);
    }

    Path writeTo(Path directory) {
        Path file = directory.resolve(node + SUFFIX);
        try {
            Files.createDirectories(directory);
            DurableFile.write(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsString(this));
            return file;
        } catch (IOException e) {
            throw new StartupException(
                    file + " cannot be written: " + e + "; name another directory with --findings",
                    e);
        }
    }

    static List<NodeFindings> readAll(Path directory) {
        List<NodeFindings> all = new ArrayList<>();
        if (!Files.isDirectory(directory)) return all;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                if (file.toString().endsWith(SUFFIX)) all.add(read(file));
            }
            return all;
        } catch (IOException e) {
            throw new StartupException(directory + " cannot be read: " + e, e);
        }
    }

    private static NodeFindings read(Path file) {
        String remedy = ": copy it again, or remove it";
        try {
            NodeFindings found = JSON.readValue(file.toFile(), NodeFindings.class);
            if (found != null && file.endsWith(found.node() + SUFFIX)) return found;
            throw new StartupException(
                    file + " is not the findings of a node of that name" + remedy);
        } catch (IOException e) {
            throw new StartupException(
                    file + " cannot be read as the findings of a node" + remedy, e);
        }
    }
}
