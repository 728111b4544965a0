package io.ringfence.multijvm.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.demo.ClassArchive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The class data sharing archive, created once, with which nodes start faster. It lies beside the
 * jar, where {@code ./ringfence} also looks for it, and for the archive of the commands.
 */
public final class SharedClasses {
    private static final Path DIRECTORY = Path.of("target", "multi-jvm").toAbsolutePath();
    private static final Path ARCHIVE = NodeProcess.jar().resolveSibling("ringfence.jsa");

    /** Recording takes 10 s, and several times that on a busy machine. */
    private static final Duration RECORD = Duration.ofMinutes(15);

    private SharedClasses() {}

    /** The JVM options that use the archive, whose classes were verified when it was recorded. */
    public static synchronized List<String> options() {
        if (!isFresh()) record();
        List<String> options = new ArrayList<>(NodeProcess.UNVERIFIED);
        options.add("-XX:SharedArchiveFile=" + ARCHIVE);
        // At its own address the archive is mapped, and not rewritten.
        options.add("-XX:ArchiveRelocationMode=0");
        return options;
    }

    private static boolean isFresh() {
        try {
            return Files.exists(ARCHIVE)
                    && Files.getLastModifiedTime(ARCHIVE)
                                    .compareTo(Files.getLastModifiedTime(NodeProcess.jar()))
                            > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void record() {
        long began = System.nanoTime();
        String jar = NodeProcess.jar().toString();
        String main = ClassArchive.class.getName();
        String commands = ARCHIVE.resolveSibling("ringfence-commands.jsa").toString();
        List<String> words =
                List.of(
                        NodeProcess.databaseTemplate(),
                        "-cp",
                        jar,
                        main,
                        ARCHIVE.toString(),
                        commands);
        NodeProcess recorder = NodeProcess.launch(words, DIRECTORY, "shared-classes");
        try {
            assertThat(recorder.exitCode(RECORD)).as(recorder.lastLines(20)).isZero();
        } finally {
            recorder.kill();
        }
        Report.line("classes recorded in %d ms", (System.nanoTime() - began) / 1_000_000);
    }
}
