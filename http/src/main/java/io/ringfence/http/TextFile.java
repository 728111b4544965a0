package io.ringfence.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/** Internal: reads UTF-8 text as editors and shells save it, with or without a byte order mark. */
public final class TextFile {
    private static final String UTF_8_MARK = "efbbbf";
    private static final int MARK_BYTES = 3;

    private TextFile() {}

    /**
     * @throws IllegalArgumentException if the file is not UTF-8
     */
    public static String read(Path file) throws IOException {
        try (InputStream bytes = Files.newInputStream(file);
                InputStream text = behindMark(bytes, file.toString())) {
            return text(text.readAllBytes(), file.toString());
        }
    }

    /**
     * @param name identifies the text in error messages
     * @throws IllegalArgumentException if the bytes are not UTF-8
     */
    public static String text(byte[] bytes, String name) {
        try {
            return Utf8.text(bytes, 1);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
        }
    }

    /**
     * Skips a UTF-8 byte order mark.
     *
     * @param name identifies the text in error messages
     * @throws IllegalArgumentException if the mark is that of UTF-16, which Windows PowerShell
     *     writes
     */
    public static InputStream behindMark(InputStream bytes, String name) throws IOException {
        PushbackInputStream text = new PushbackInputStream(bytes, MARK_BYTES);
        byte[] first = text.readNBytes(MARK_BYTES);
        String mark = HexFormat.of().formatHex(first);
        if (mark.startsWith("feff") || mark.startsWith("fffe")) {
            throw new IllegalArgumentException(name + " is UTF-16: save it as UTF-8");
        }
        if (!mark.equals(UTF_8_MARK)) text.unread(first);
        return text;
    }
}
