package io.ringfence.persistence.internal.snapshot;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringfence.persistence.internal.postgres.FileOwner;
import io.ringfence.protocol.Payload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the contents of chunks in files of an embedded server's data directory, because PostgreSQL
 * writes large values twice, and again when they are removed (docs/adr/0009). Rows refer to the
 * files; a file without a row is garbage.
 *
 * @param folder a folder in the server's data directory; if empty, payloads are stored in the rows
 */
public record ChunkFiles(Optional<Path> folder) {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkFiles.class);

    /**
     * The content of a chunk's row.
     *
     * @param file a path in the server's data directory, or null when the payload is in the row
     */
    public record Placed(int crc32c, byte[] inRow, String file, int fileBytes) {}

    /** Writes the chunk durably to a file, or returns it inline if there is no folder. */
    public Placed place(Payload chunk) {
        int crc32c = ChunkSql.crc32c(chunk.buffer());
        if (folder.isEmpty()) return new Placed(crc32c, chunk.toByteArray(), null, 0);
        Path file = folder.get().resolve(UUID.randomUUID().toString());
        try (FileChannel channel = FileChannel.open(file, CREATE_NEW, WRITE)) {
            // PostgreSQL reads the file, and may run as another user.
            FileOwner.inherit(file);
            ByteBuffer bytes = chunk.buffer();
            while (bytes.hasRemaining()) channel.write(bytes);
            channel.force(true);
            force(folder.get());
        } catch (IOException e) {
            throw new ChunkFailure.Unavailable("writing a chunk: " + e, e);
        }
        return new Placed(crc32c, new byte[0], name(file), chunk.size());
    }

    private static void force(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, READ)) {
            channel.force(true);
        }
    }

    private String name(Path file) {
        return folder.get().getFileName() + "/" + file.getFileName();
    }

    /** Empty if this process cannot read the file. PostgreSQL then reports what is wrong. */
    Optional<byte[]> read(String name) {
        if (folder.isEmpty()) return Optional.empty();
        try {
            return Optional.of(Files.readAllBytes(folder.get().resolveSibling(name)));
        } catch (IOException e) {
            LOG.debug("the file of a chunk could not be read directly: {}", e.toString());
            return Optional.empty();
        }
    }

    /**
     * Call it after deleting the rows. A file that cannot be removed stays until the next start.
     */
    void remove(Collection<String> names) {
        if (folder.isEmpty()) return;
        for (String name : names) {
            try {
                Files.deleteIfExists(folder.get().resolveSibling(name));
            } catch (IOException e) {
                LOG.warn("the file of a removed chunk could not be deleted: {}", e.toString());
            }
        }
    }

    /** Creates the folder, and removes the files that no row refers to. */
    void open(Set<String> referenced) {
        if (folder.isEmpty()) return;
        List<String> orphaned;
        try {
            Files.createDirectories(folder.get());
            FileOwner.inherit(folder.get());
            force(folder.get().getParent());
            try (Stream<Path> files = Files.list(folder.get())) {
                orphaned =
                        files.map(this::name).filter(name -> !referenced.contains(name)).toList();
            }
        } catch (IOException e) {
            throw new ChunkFailure.Unavailable("opening the folder of chunks: " + e, e);
        }
        remove(orphaned);
    }
}
