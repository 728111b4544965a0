package io.ringfence.fence.internal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/**
 * A log that another process keeps open for appending. That process cannot be told to open a new
 * file, so the log is copied and emptied instead of renamed.
 */
public record LogFile(Path path) {
    private static final long BYTES_MAX = 1 << 20;

    /** The file with the lines before the last rotation. */
    public Path previous() {
        return path.resolveSibling(path.getFileName() + ".1");
    }

    /**
     * Empties a log of more than 1 MiB, and keeps its last 2 MiB in {@link #previous}. A line that
     * is written between the copy and the truncation is lost. A symbolic link is left alone.
     *
     * @param attributes for the copy
     * @return whether the log was rotated
     */
    public boolean rotate(FileAttribute<?>... attributes) throws IOException {
        if (!Files.isRegularFile(path, NOFOLLOW_LINKS) || Files.size(path) <= BYTES_MAX) {
            return false;
        }
        try (FileChannel log = FileChannel.open(path, READ, WRITE, NOFOLLOW_LINKS)) {
            try {
                copyEnd(log, attributes);
            } finally {
                // Also when a full disk has no room for the copy.
                log.truncate(0);
            }
        }
        return true;
    }

    private void copyEnd(FileChannel log, FileAttribute<?>... attributes) throws IOException {
        Files.deleteIfExists(previous());
        try (FileChannel copy =
                FileChannel.open(previous(), Set.of(CREATE_NEW, WRITE), attributes)) {
            long position = Math.max(0, log.size() - 2 * BYTES_MAX);
            long end = position + 2 * BYTES_MAX;
            long copied;
            do {
                copied = log.transferTo(position, end - position, copy);
                position += copied;
            } while (copied > 0);
        }
    }
}
