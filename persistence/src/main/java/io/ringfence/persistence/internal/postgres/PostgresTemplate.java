package io.ringfence.persistence.internal.postgres;

import static java.nio.file.StandardOpenOption.READ;

import io.ringfence.fence.internal.DurableFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * An empty data directory that tests copy instead of running {@code initdb}. A template appears
 * under its name when it is complete and on disk, and never changes afterwards.
 */
final class PostgresTemplate {
    private final Path directory;

    /** The template for this version of PostgreSQL in the given place. It need not exist yet. */
    PostgresTemplate(Path place, PostgresBinaries binaries) {
        this.directory =
                place.toAbsolutePath().resolve("template-" + binaries.digest().substring(0, 16));
    }

    boolean exists() {
        return Files.isDirectory(directory);
    }

    /** Copies the template into an empty directory. The copy is not forced to disk. */
    void copyTo(Path target) throws IOException {
        copy(directory, target);
    }

    /** Keeps a copy of the data of a stopped server, unless another process does so first. */
    void save(Path data) throws IOException {
        Path place = Files.createDirectories(directory.getParent());
        Path unfinished = Files.createTempDirectory(place, "unfinished");
        try {
            copy(data, unfinished);
            for (Path file : files(unfinished)) {
                try (FileChannel channel = FileChannel.open(file, READ)) {
                    channel.force(true);
                }
            }
            DurableFile.move(unfinished, directory);
        } catch (IOException e) {
            if (!exists()) throw e;
        } finally {
            PostgresBinaries.delete(unfinished);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        // PostgreSQL rejects a data directory that other users can read.
        Files.setPosixFilePermissions(to, Files.getPosixFilePermissions(from));
        for (Path file : files(from)) {
            if (!file.equals(from)) Files.copy(file, to.resolve(from.relativize(file)));
        }
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.toList();
        }
    }
}
