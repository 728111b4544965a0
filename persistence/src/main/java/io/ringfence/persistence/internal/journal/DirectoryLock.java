package io.ringfence.persistence.internal.journal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.postgres.FileOwner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An operating system lock on a data directory, using the file {@code DIR/lock}.
 *
 * <p>The system releases the lock when the process exits for any reason, and keeps it while the
 * process is paused. The lock belongs to the process, and closing any descriptor of the file
 * releases it. So the file is opened only once, and {@link #HELD} tracks this process's locks.
 */
public final class DirectoryLock implements AutoCloseable {
    private static final String FILE = "lock";
    private static final int HOLDER_BYTES_MAX = 100;
    private static final Set<Path> HELD = new HashSet<>();

    private final Path directory;
    private final FileChannel channel;

    private DirectoryLock(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /**
     * Creates the directory if necessary, and locks it. Throws {@link StartupException} at once
     * when another process has the lock.
     */
    public static DirectoryLock take(Path directory) {
        if (directory.toString().chars().anyMatch(Character::isISOControl)) {
            throw new StartupException(
                    "data directory "
                            + directory
                            + " has a line break or another control character in its name, which"
                            + " PostgreSQL does not support: choose another directory");
        }
        try {
            create(directory);
            return take(directory.toRealPath(), directory.toRealPath().resolve(FILE));
        } catch (IOException e) {
            throw new StartupException(
                    "data directory " + directory + " cannot be locked: " + e, e);
        }
    }

    private static void create(Path directory) throws IOException {
        List<Path> missing =
                Stream.iterate(directory.toAbsolutePath(), Path::getParent)
                        .takeWhile(Files::notExists)
                        .toList();
        Files.createDirectories(directory);
        for (int i = missing.size() - 1; i >= 0; i--) FileOwner.inherit(missing.get(i));
    }

    private static DirectoryLock take(Path directory, Path file) throws IOException {
        synchronized (HELD) {
            if (HELD.contains(directory)) throw inUse(directory, "this very process");
            FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE);
            try {
                if (channel.tryLock() == null) throw inUse(directory, holder(channel));
                FileOwner.inherit(file);
                channel.truncate(0);
                channel.write(
                        StandardCharsets.UTF_8.encode("process " + ProcessHandle.current().pid()));
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
            HELD.add(directory);
            return new DirectoryLock(directory, channel);
        }
    }

    private static StartupException inUse(Path directory, String holder) {
        return new StartupException(
                "data directory "
                        + directory
                        + " is in use by "
                        + holder
                        + ": only one process may use it");
    }

    private static String holder(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(HOLDER_BYTES_MAX);
        channel.read(bytes, 0);
        String holder = StandardCharsets.UTF_8.decode(bytes.flip()).toString().strip();
        return holder.isEmpty() ? "another process" : holder;
    }

    /** The directory's real path. */
    public Path directory() {
        return directory;
    }

    @Override
    public void close() {
        synchronized (HELD) {
            try {
                channel.close();
            } catch (IOException e) {
                throw new IllegalStateException(
                        "the lock on " + directory + " cannot be released", e);
            } finally {
                HELD.remove(directory);
            }
        }
    }
}
