package io.ringfence.fence.internal;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/** Writes files so that a crash leaves the old content or the new, never a part of either. */
public final class DurableFile {
    private static final int LINKS_MAX = 40;

    private DurableFile() {}

    /**
     * On return the content and the attributes are durable. A symbolic link is kept, and its target
     * is replaced.
     */
    public static void write(Path named, String content, FileAttribute<?>... attributes)
            throws IOException {
        Path file = resolveLinks(named);
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        try (FileChannel channel = FileChannel.open(fresh, Set.of(CREATE_NEW, WRITE), attributes)) {
            ByteBuffer bytes = StandardCharsets.UTF_8.encode(content);
            while (bytes.hasRemaining()) channel.write(bytes);
            channel.force(true);
        }
        move(fresh, file);
    }

    /** Follows symbolic links, whether or not the target exists. */
    public static Path resolveLinks(Path named) throws IOException {
        Path file = named;
        for (int links = 0; Files.isSymbolicLink(file); links++) {
            if (links == LINKS_MAX) throw new FileSystemLoopException(named.toString());
            file = file.resolveSibling(Files.readSymbolicLink(file));
        }
        return file;
    }

    /** Renames a file or a directory; on return the new name is on disk. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, ATOMIC_MOVE, REPLACE_EXISTING);
        try (FileChannel directory = FileChannel.open(to.toAbsolutePath().getParent(), READ)) {
            directory.force(true);
        }
    }
}
