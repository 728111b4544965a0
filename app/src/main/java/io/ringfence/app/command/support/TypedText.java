package io.ringfence.app.command.support;

import io.ringfence.app.command.Console;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads arguments and environment variables as UTF-8. JDK 17 decodes both with the locale's
 * charset, and replaces unmappable characters: with {@code LC_ALL=C}, all Cyrillic keys of the same
 * length would be equal. Linux keeps the original bytes in {@code /proc}.
 */
public final class TypedText {
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';
    private static final String PREFIX = "RINGFENCE_";
    private static final Pattern SERVICE_LINK = Pattern.compile("(tcp|udp|sctp)://\\S+:\\d+");
    static final String REMEDY = ": set LC_ALL=C.UTF-8, or the locale that it was typed in";

    private final Path process;
    private final Charset locale;

    /**
     * @param process the process's directory in {@code /proc}, which need not exist
     * @param locale the charset with which the JVM decoded the text
     */
    TypedText(Path process, Charset locale) {
        this.process = process;
        this.locale = locale;
    }

    public static TypedText ofThisProcess() {
        return new TypedText(
                Path.of("/proc/self"), Charset.forName(System.getProperty("sun.jnu.encoding")));
    }

    /** Recovers the original arguments, or throws a {@link CommandFailure}. */
    public String[] arguments(String... read) {
        String[] typed = read.clone();
        for (int i = 0; i < read.length; i++) {
            if (read[i].indexOf(REPLACEMENT_CHARACTER) < 0) continue;
            List<byte[]> words = parts("cmdline");
            // The arguments are the last words, after the JVM's own.
            int at = words.size() - read.length + i;
            byte[] bytes = at < 0 ? null : words.get(at);
            typed[i] = typed("argument " + (i + 1), read[i], bytes);
        }
        return typed;
    }

    /** Recovers the original {@code RINGFENCE_} variables, or throws a {@link CommandFailure}. */
    public Map<String, String> environment(Map<String, String> read) {
        Map<String, String> typed = new HashMap<>(read);
        read.forEach(
                (name, value) -> {
                    if (!name.startsWith(PREFIX) || value.indexOf(REPLACEMENT_CHARACTER) < 0) {
                        return;
                    }
                    typed.put(name, typed(name, value, variable(name)));
                });
        return typed;
    }

    private byte[] variable(String name) {
        byte[] prefix = (name + "=").getBytes(StandardCharsets.US_ASCII);
        int length = prefix.length;
        for (byte[] variable : parts("environ")) {
            if (variable.length >= length
                    && Arrays.equals(variable, 0, length, prefix, 0, length)) {
                return Arrays.copyOfRange(variable, length, variable.length);
            }
        }
        return null;
    }

    /** The NUL-terminated parts of the file; empty if it cannot be read. */
    private List<byte[]> parts(String file) {
        byte[] all;
        try {
            all = Files.readAllBytes(process.resolve(file));
        } catch (IOException e) {
            return List.of();
        }
        List<byte[]> parts = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < all.length; i++) {
            if (all[i] != 0) continue;
            parts.add(Arrays.copyOfRange(all, start, i));
            start = i + 1;
        }
        return parts;
    }

    private String typed(String what, String read, byte[] bytes) {
        if (bytes != null && isSame(read, bytes)) return decoded(what, bytes);
        // The user may really have typed U+FFFD.
        if (locale.equals(StandardCharsets.UTF_8)) return read;
        throw new CommandFailure(
                Exit.USAGE, what + " has characters that this locale does not have" + REMEDY);
    }

    /** False if the JVM read its arguments from a file, so that /proc shows different ones. */
    private boolean isSame(String read, byte[] bytes) {
        return new String(bytes, locale).equals(read);
    }

    private static String decoded(String what, byte[] bytes) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new CommandFailure(Exit.USAGE, what + " is not text in UTF-8" + REMEDY);
        }
    }

    /**
     * Cleans up the {@code RINGFENCE_} variables: strips quotes and the carriage return of Windows
     * line endings, and drops the service links that Kubernetes sets for services whose names start
     * with {@code ringfence}.
     *
     * @param command the subcommand; {@code node} also warns about the dropped variables
     */
    public static Map<String, String> variables(
            Map<String, String> set, Console console, String command) {
        Map<String, String> read = new HashMap<>(set);
        read.replaceAll(
                (name, value) ->
                        name.startsWith(PREFIX) ? unquoted(name, withoutReturn(value)) : value);
        for (String name : List.copyOf(read.keySet())) {
            boolean isLink = SERVICE_LINK.matcher(read.get(name)).matches();
            if (!isLink || !name.startsWith(PREFIX) || !name.endsWith("_PORT")) continue;
            String link = read.remove(name);
            if (command.equals("node")) console.err().println(ignoredWarning(name, link));
        }
        return read;
    }

    private static String ignoredWarning(String name, String link) {
        return "ringfence: "
                + name
                + " is "
                + link
                + ", Kubernetes' link to a service of that name, and is ignored; set"
                + " enableServiceLinks: false in the pod to remove it";
    }

    /** {@code docker --env-file} passes quotes on. A password may have quotes of its own. */
    private static String unquoted(String name, String value) {
        boolean quoted = value.matches("\"[^\"]*\"|'[^']*'") && !name.endsWith("_PASSWORD");
        return quoted ? value.substring(1, value.length() - 1) : value;
    }

    private static String withoutReturn(String value) {
        return value.endsWith("\r") ? value.substring(0, value.length() - 1) : value;
    }
}
