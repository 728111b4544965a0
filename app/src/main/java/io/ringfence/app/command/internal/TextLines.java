package io.ringfence.app.command.internal;

import io.ringfence.app.command.support.CommandFailure;
import io.ringfence.app.command.support.Exit;
import io.ringfence.app.command.support.Input;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The lines of a file as editors and shells save it, in UTF-8 or UTF-16, and with any line ends.
 * Bytes that are not UTF-8 are passed on, so that the node can name their line.
 */
final class TextLines implements AutoCloseable {
    /** Above the command size limit of most groups, and below the limit of a request. */
    static final int LINE_BYTES_MAX = 1 << 20;

    private final String name;
    private final Reader text;

    /** Turns the characters into UTF-8. Those of a file in UTF-8 are its bytes. */
    private final Charset charset;

    private final char[] buffer = new char[1 << 16];
    private int position;
    private int end;
    private boolean afterReturn;
    private long number;

    /** Throws a {@link CommandFailure} if the file cannot be read. */
    TextLines(String file) {
        name = Input.name(file);
        try {
            PushbackInputStream bytes =
                    new PushbackInputStream(
                            file.equals(Input.STANDARD) ? System.in : Input.file(Input.path(file)),
                            3);
            byte[] first = bytes.readNBytes(3);
            String mark = HexFormat.of().formatHex(first);
            if (!mark.equals("efbbbf")) bytes.unread(first);
            boolean wide = mark.startsWith("feff") || mark.startsWith("fffe");
            text =
                    new InputStreamReader(
                            bytes,
                            (wide ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1)
                                    .newDecoder());
            charset = wide ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
        } catch (IOException e) {
            throw Input.unreadable(name, e);
        }
    }

    /** The next line in UTF-8, without its end; null after the last. */
    byte[] next() {
        StringBuilder line = new StringBuilder();
        number++;
        while (position < end || fill()) {
            if (afterReturn && buffer[position] == '\n') position++;
            afterReturn = false;
            int start = position;
            while (position < end && buffer[position] != '\n' && buffer[position] != '\r') {
                position++;
            }
            line.append(buffer, start, position - start);
            if (line.length() > LINE_BYTES_MAX) throw tooLong();
            if (position < end) {
                afterReturn = buffer[position++] == '\r';
                return bytes(line);
            }
        }
        return line.isEmpty() ? null : bytes(line);
    }

    private byte[] bytes(StringBuilder line) {
        byte[] bytes = line.toString().getBytes(charset);
        if (bytes.length > LINE_BYTES_MAX) throw tooLong();
        return bytes;
    }

    private CommandFailure tooLong() {
        return new CommandFailure(
                Exit.USAGE,
                ("line %d has more than %,d bytes: put one entity on each line; jq -c '.[]'"
                                + " converts an array")
                        .formatted(number, LINE_BYTES_MAX));
    }

    private boolean fill() {
        try {
            position = 0;
            end = Math.max(0, text.read(buffer));
            return end > 0;
        } catch (CharacterCodingException e) {
            throw new CommandFailure(Exit.USAGE, name + " is not valid UTF-16: save it as UTF-8");
        } catch (IOException e) {
            throw Input.unreadable(name, e);
        }
    }

    @Override
    public void close() {
        try {
            text.close();
        } catch (IOException e) {
            throw Input.unreadable(name, e);
        }
    }
}
