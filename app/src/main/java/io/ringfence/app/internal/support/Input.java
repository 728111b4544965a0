package io.ringfence.app.internal.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;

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
            throw notInLocale("the path " + typed);
        }
    }

    public static CommandFailure notInLocale(String what) {
        return new CommandFailure(
                Exit.USAGE,
                what
                        + " has characters that this locale does not have: set LC_ALL=C.UTF-8, or"
                        + " the locale that it was typed in");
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

    /** Opens a file, or standard input. */
    public static InputStream open(String file) throws IOException {
        return file.equals(STANDARD) ? System.in : file(path(file));
    }

    /**
     * Opens text in UTF-8, or in the UTF-16 that its byte order mark names.
     *
     * @param malformed what happens to bytes that are not text; their replacement is NUL
     */
    public static Reader text(String file, CodingErrorAction malformed) throws IOException {
        BOMInputStream bytes =
                BOMInputStream.builder()
                        .setInputStream(open(file))
                        .setByteOrderMarks(
                                ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                        .get();
        Charset charset = Charsets.toCharset(bytes.getBOMCharsetName(), StandardCharsets.UTF_8);
        return new InputStreamReader(
                bytes, charset.newDecoder().onMalformedInput(malformed).replaceWith("\0"));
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
