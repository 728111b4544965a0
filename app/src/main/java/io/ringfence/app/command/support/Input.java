package io.ringfence.app.command.support;

import io.ringfence.http.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** What a command reads. */
public final class Input {
    /** Standard input, where a file can be named. */
    public static final String STANDARD = "-";

    /** More than any group takes. */
    private static final int VALUE_BYTES_MAX = 64 << 20;

    private Input() {}

    /**
     * The path that was typed.
     *
     * @throws CommandFailure when this JVM cannot name such a file
     */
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

    /** What people call it. */
    public static String name(String file) {
        return file.equals(STANDARD) ? "standard input" : file;
    }

    /** Text in UTF-8, as people and Windows save it. */
    public static InputStream text(String file) throws IOException {
        InputStream bytes = file.equals(STANDARD) ? System.in : file(path(file));
        try {
            return TextFile.behindMark(bytes, name(file));
        } catch (IllegalArgumentException e) {
            bytes.close();
            throw new CommandFailure(Exit.USAGE, e.getMessage());
        }
    }

    /** What standard input has, byte for byte. */
    public static byte[] value() {
        return value(System.in, name(STANDARD));
    }

    /** What a file has, byte for byte. */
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
