package io.ringfence.entity.internal.store;

import io.ringfence.persistence.ChunkedSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** The directory of one replica's entity files. It is created with the first file. */
public record EntityDirectory(Path path) {
    /** The directory of a partition in a node's data directory. */
    public static EntityDirectory of(Path data, String partition) {
        return new EntityDirectory(data.resolve("entities").resolve(partition));
    }

    Path fileOf(ChunkedSnapshot snapshot) {
        return path.resolve(snapshot.entryId().index().value() + "-" + snapshot.digest());
    }

    /** It is private, like the directory of the embedded database. */
    void create() throws IOException {
        if (Files.isDirectory(path)) return;
        Files.createDirectories(path);
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
        }
    }

    void keepOnly(List<ChunkedSnapshot> snapshots) throws IOException {
        if (!Files.isDirectory(path)) return;
        List<Path> kept = snapshots.stream().map(this::fileOf).toList();
        try (Stream<Path> files = Files.list(path)) {
            for (Path file : files.toList()) if (!kept.contains(file)) Files.deleteIfExists(file);
        }
    }

    /** Whether it has the file of a snapshot before that index. Blocks. */
    public boolean hasFileBefore(long index) {
        String[] names = path.toFile().list();
        return names != null
                && Stream.of(names)
                        .map(name -> name.split("-", 2)[0])
                        .anyMatch(at -> at.matches("\\d{1,18}") && Long.parseLong(at) < index);
    }

    /** Deletes the directory, if it exists. The replica must have stopped. */
    public void delete() {
        if (!Files.isDirectory(path)) return;
        try {
            keepOnly(List.of());
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + path, e);
        }
    }
}
