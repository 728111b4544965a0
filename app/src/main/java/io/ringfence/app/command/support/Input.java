package io.ringfence.app.command.support;

import io.ringfence.http.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads files and standard input for commands. */
public final class Input {
    /** The file name that means standard input. */
    public static final String STANDARD = "-";

    /** Above the command size limit of any group. */
    private static final int VALUE_BYTES_MAX = 64 << 20;

    private Input() {}

    /** Parses a path. Throws a {@link CommandFailure} if the locale cannot encode it. */
    public static Path path(String typed) {
        try {
            return Path.of(typed);
        } catch (InvalidPathException e) {
            throw new CommandFailure(
                    Exit.USAGE,
                    "the path "
                            + typed
                            + " has characters that this locale does not have"
                            + TypedText.REMEDY);
        }
    }

    public static InputStream file(Path file) throws IOException {
        try {
            return Files.newInputStream(file);
        } catch (NoSuchFileException e) {
            throw new CommandFailure(Exit.USAGE, "there is no file " + file);
        }
    }

    /** The name of the file in messages. */
    public static String name(String file) {
        return file.equals(STANDARD) ? "standard input" : file;
    }

    /** Opens a UTF-8 text file, and skips its byte order mark. */
    public static InputStream text(String file) throws IOException {
        InputStream bytes = file.equals(STANDARD) ? System.in : file(path(file));
        try {
            return TextFile.behindMark(bytes, name(file));
        } catch (IllegalArgumentException e) {
            bytes.close();
            throw new CommandFailure(Exit.USAGE, e.getMessage());
        }
    }

    /** Reads all bytes of standard input. */
    public static byte[] value() {
        return value(System.in, name(STANDARD));
    }

    /** Reads all bytes of a file. */
    public static byte[] value(Path file) {
        try (InputStream in = file(file)) {
            return value(in, file.toString());
        } catch (IOException e) {
            throw unreadable(file.toString(), e);
        }
    }

    private static byte[] value(InputStream in, String name) {
        try {
            byte[] bytes = in.readNBytes(VALUE_BYTES_MAX + 1);
            if (bytes.length <= VALUE_BYTES_MAX) return bytes;
            throw new CommandFailure(
                    Exit.REJECTED,
                    name + " has more than " + VALUE_BYTES_MAX + " bytes, the limit for a value");
        } catch (IOException e) {
            throw unreadable(name, e);
        }
    }

    public static CommandFailure unreadable(String name, IOException e) {
        return new CommandFailure(Exit.USAGE, name + " cannot be read: " + e.getMessage());
    }
}
