package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentSource;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The directory of one replica's segments. It is created with the first file. A file gets its name
 * only when it is durable. Each read opens its file, so a large state takes no descriptors. The
 * methods block.
 */
public record EntityDirectory(Path path) implements SegmentSource {
    /** The directory of a partition in a node's data directory. */
    public static EntityDirectory of(Path data, String partition) {
        return new EntityDirectory(data.resolve("entities").resolve(partition));
    }

    Path fileOf(Segment segment) {
        return path.resolve(segment.name() + ".segment");
    }

    /** The second copy of a snapshot's head. */
    Path fileOf(ChunkedSnapshot head) {
        return path.resolve(head.entryId().index().value() + "-" + head.digest() + ".head");
    }

    /** A name for a file that is not durable yet. */
    Path newPart() {
        return path.resolve(UUID.randomUUID() + ".part");
    }

    /** It is private, like the directory of the embedded database. */
    void create() throws IOException {
        if (Files.isDirectory(path)) return;
        Files.createDirectories(path);
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
        }
        sync(path.getParent());
        sync(path.toAbsolutePath().getParent().getParent());
    }

    @Override
    public void read(Segment segment, int offset, byte[] into, int length) throws IOException {
        read(fileOf(segment), offset, into, length);
    }

    static void read(Path file, int offset, byte[] into, int length) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(offset);
            in.readFully(into, 0, length);
        }
    }

    /** Whether the file has the segment's size. */
    boolean has(Segment segment) {
        return fileOf(segment).toFile().length() == segment.bytes();
    }

    void verify(Segment segment) throws IOException {
        verify(segment, fileOf(segment));
    }

    static void verify(Segment segment, Path file) throws IOException {
        try (InputStream in = new FileInputStream(file.toFile())) {
            segment.verify(in);
            if (in.read() >= 0) throw new IOException("the segment " + segment + " is too long");
        }
    }

    /**
     * Whether that failure of a read shows damage, and not a lack of descriptors or of permissions.
     */
    boolean isDamage(Segment segment, IOException failure) {
        return !(failure instanceof FileNotFoundException) || Files.notExists(fileOf(segment));
    }

    /** Makes a file durable, or the names in a directory. */
    static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    void keepOnly(Set<Path> kept) throws IOException {
        if (!Files.isDirectory(path)) return;
        try (Stream<Path> files = Files.list(path)) {
            for (Path file : files.toList()) if (!kept.contains(file)) Files.deleteIfExists(file);
        }
    }

    StateUnavailable unwritable(IOException cause) {
        return new StateUnavailable("a segment cannot be written to " + path + ": " + cause, cause);
    }

    public boolean isEmpty() {
        String[] names = path.toFile().list();
        return names == null || names.length == 0;
    }

    /** Deletes the directory, if it exists. The replica must have stopped. */
    public void delete() {
        if (!Files.isDirectory(path)) return;
        try {
            keepOnly(Set.of());
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + path, e);
        }
    }
}
