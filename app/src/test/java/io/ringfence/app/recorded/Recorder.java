package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.TIMEOUT;
import static io.ringfence.app.recorded.Nodes.await;

import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.Consistency;
import io.ringfence.http.OperatorHttp;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Records the data of a release for {@link RecordedDataTest}. Run it at the released commit, after
 * {@code mvn package -DskipTests}:
 *
 * <pre>
 * java -cp node/target/ringfence.jar:node/target/test-classes:app/target/test-classes \
 *     io.ringfence.app.recorded.Recorder target/recording app/src/test/resources/recorded/NAME.zip
 * </pre>
 *
 * <p>r3 stops before the first snapshot, so it replays its log from the start. r1 and r2 have a
 * snapshot and entries after it, and r1 also has an uncommitted tail.
 */
final class Recorder {
    private static final String CHECKPOINTS = "ringfence.retention.akka-snapshot-events = 40";

    private Recorder() {}

    /**
     * @param arguments a working directory that does not exist yet, and the file to write
     */
    public static void main(String[] arguments) throws Exception {
        Path work = Path.of(arguments[0]).toAbsolutePath();
        Path stored = Files.createDirectories(work.resolve("stored"));
        List<Sample> samples = Sample.all();
        write(work, samples);
        for (String id : Nodes.IDS) {
            StoredDirectory.store(
                    work.resolve(id), samples.get(0).group().name(), stored.resolve(id));
        }
        List<String> groups =
                samples.stream().map(each -> each.group().name() + " " + each.notes()).toList();
        Files.write(stored.resolve("groups.txt"), groups);
        backUp(work, Visit.samples(groups), stored.resolve("backups"));
        Files.write(
                stored.resolve("report.txt"), new Visit(work, groups, (nodes, all) -> {}).run());
        try (FileSystem zip =
                FileSystems.newFileSystem(Path.of(arguments[1]), Map.of("create", true))) {
            StoredDirectory.copy(stored, zip.getPath("/"), file -> true);
        }
    }

    private static void write(Path work, List<Sample> samples) throws InterruptedException {
        try (Nodes nodes = new Nodes(work, samples, Nodes.RECORDED, CHECKPOINTS)) {
            nodes.start();
            ReplicaHost<?, ?> host = nodes.host("r1");
            for (Sample sample : samples) sample.record(host, 0);
            for (Sample sample : samples) sample.awaitAgreement(host, 3);
            nodes.stop("r3");
            for (Sample sample : samples) {
                sample.record(host, 1);
                sample.awaitAgreement(host, 2, sample.snapshot(host));
                sample.record(host, 2);
            }
            for (Sample sample : samples) sample.awaitAgreement(host, 2);
            // r2 transfers its leaderships to r1, which then has no quorum.
            nodes.stop("r2");
            for (Sample sample : samples) sample.submit(host, Visit.TAIL, TIMEOUT);
            for (Sample sample : samples) {
                await("an uncommitted tail", () -> sample.replicas(host), Recorder::hasTail);
            }
        }
    }

    private static boolean hasTail(List<List<ReplicaStatus>> replicas) {
        return replicas.stream()
                .flatMap(List::stream)
                .anyMatch(
                        each ->
                                each.replica().equals("r1")
                                        && each.last().index().value() > each.commitIndex());
    }

    private static void backUp(Path work, List<Sample> samples, Path backups) throws Exception {
        Files.createDirectory(backups);
        List<OperatorHttp> servers = new ArrayList<>();
        try (Nodes nodes = new Nodes(work, samples, Nodes.RECORDED.plusSeconds(300), "")) {
            nodes.start();
            for (String id : Nodes.IDS) {
                servers.add(OperatorHttp.start(nodes.host(id), "127.0.0.1", 0));
            }
            for (Sample sample : samples) {
                sample.read(nodes.host("r1"), Consistency.LINEARIZABLE);
                sample.awaitAgreement(nodes.host("r1"), 3);
                String name = sample.group().name();
                String url = "http://127.0.0.1:" + servers.get(0).port() + "/groups/" + name;
                command(
                        "backup",
                        backups.resolve(name).toString(),
                        "--url",
                        url,
                        "--timeout",
                        "30s");
            }
        } finally {
            servers.forEach(OperatorHttp::close);
        }
    }

    private static void command(String... words) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> line =
                new ArrayList<>(
                        List.of(
                                java,
                                "-cp",
                                System.getProperty("java.class.path"),
                                "io.ringfence.app.Main"));
        line.addAll(List.of(words));
        if (new ProcessBuilder(line).inheritIO().start().waitFor() != 0) {
            throw new IOException(line + " failed");
        }
    }
}
