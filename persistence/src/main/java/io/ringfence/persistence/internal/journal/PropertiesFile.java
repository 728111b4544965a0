package io.ringfence.persistence.internal.journal;

import io.ringfence.fence.internal.DurableFile;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.postgres.FileOwner;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * A small file in a data directory, whose changes are atomic and durable. Each method throws a
 * {@link StartupException} if the file cannot be used.
 */
public record PropertiesFile(Path path) {
    /** Empty if the file does not exist. */
    public Optional<Properties> read() {
        if (!Files.exists(path)) return Optional.empty();
        Properties read = new Properties();
        try (Reader reader = Files.newBufferedReader(path)) {
            read.load(reader);
            return Optional.of(read);
        } catch (IOException | IllegalArgumentException e) {
            throw new StartupException(path + " cannot be read: " + e, e);
        }
    }

    /**
     * Writes the file, and reads it back. An unchanged file is not written again, so a node starts
     * on a full disk too.
     */
    public void write(Map<?, ?> values) {
        Properties all = new Properties();
        all.putAll(values);
        if (read().equals(Optional.of(all))) return;
        try {
            StringWriter text = new StringWriter();
            all.store(text, null);
            DurableFile.write(path, text.toString());
            FileOwner.inherit(path);
        } catch (IOException e) {
            throw new StartupException(path + " cannot be written: " + e, e);
        }
        if (!read().equals(Optional.of(all))) {
            throw new StartupException(path + " does not contain what was written: check its disk");
        }
    }

    /** Deletes the file, if it exists. */
    public void delete() {
        try {
            if (!Files.deleteIfExists(path)) return;
            try (FileChannel directory = FileChannel.open(path.toAbsolutePath().getParent())) {
                directory.force(true);
            }
        } catch (IOException e) {
            throw new StartupException(path + " cannot be deleted: " + e, e);
        }
    }
}
