package io.ringfence.multijvm.groups;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.sample.ManyGroups;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A node that runs {@link ManyGroups}, and its reports. */
final class ManyGroupsNode {
    private static final Duration ANSWER = Duration.ofMinutes(1);

    private final Node place;
    private final List<Node> seeds;
    private int asked;

    /**
     * One group as the node sees it.
     *
     * @param leader the replica on the leader's node; {@code -} without a leader
     * @param writes completed by this node since its start
     * @param gapMillis the longest time without a write since the last poll
     */
    record Seen(String leader, long writes, long gapMillis) {}

    ManyGroupsNode(Node place, List<Node> seeds) {
        this.place = place;
        this.seeds = seeds;
    }

    Node place() {
        return place;
    }

    /**
     * @param settings Ringfence settings, in the form that {@code -D} takes
     */
    void start(int groups, long pauseMillis, String... settings) {
        start(
                ManyGroups.class,
                groups,
                pauseMillis,
                Stream.of(settings).map("-D"::concat).toList());
    }

    /** Starts an application that takes the same arguments, with those JVM options. */
    void start(Class<?> main, int groups, long pauseMillis, List<String> options) {
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        jvm.add("-Dlogback.configurationFile=io/ringfence/app/logback.xml");
        jvm.add("-Dringfence.replica=" + place.replica());
        jvm.add("-Dakka.remote.artery.canonical.hostname=127.0.0.1");
        jvm.add("-Dakka.remote.artery.canonical.port=" + place.port());
        // All nodes are seeds: a single seed that was downed would form its own cluster and stay in
        // it.
        for (int i = 0; i < seeds.size(); i++) {
            String address = seeds.get(i).address();
            jvm.add("-Dakka.cluster.seed-nodes." + i + "=akka://ringfence@" + address);
        }
        jvm.addAll(options);
        String classes = Path.of("target", "test-classes").toAbsolutePath().toString();
        jvm.addAll(List.of("-cp", NodeProcess.jar() + File.pathSeparator + classes));
        place.start(
                List.of(
                        main.getName(),
                        place.dataDirectory().toString(),
                        Integer.toString(groups),
                        Long.toString(pauseMillis)),
                jvm);
    }

    /** Empty while it starts. */
    Map<String, Seen> groups() {
        Map<String, Seen> groups = new TreeMap<>();
        for (String word : ask("q").orElse(List.of())) {
            String[] parts = word.split("[=:]");
            groups.put(
                    parts[0],
                    new Seen(parts[1], Long.parseLong(parts[2]), Long.parseLong(parts[3])));
        }
        return groups;
    }

    /**
     * The words with which the application responds to a line of input; empty without a response.
     */
    Optional<List<String>> ask(String topic) {
        String question = topic + ++asked;
        try {
            OutputStream in = place.process().input();
            in.write((question + "\n").getBytes(StandardCharsets.UTF_8));
            in.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(place.process().lastLines(20), e);
        }
        if (!Await.holds(ANSWER, () -> answer(question).isPresent())) return Optional.empty();
        return answer(question).map(line -> Stream.of(line.split(" ")).skip(1).toList());
    }

    private Optional<String> answer(String question) {
        return place.process().output().stream()
                .filter(line -> line.startsWith(question + " "))
                .reduce((first, second) -> second);
    }
}
