package io.ringfence.http;

import io.ringfence.http.internal.token.Account;
import io.ringfence.http.internal.token.TokenLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The bearer tokens that a node accepts (RFC 6750), each with its name and rights. A server reads
 * their file again when it changes. No message contains a token. Immutable.
 */
@SuppressWarnings("InvalidBlockTag") // the linter does not know the standard tag "hidden"
public final class Token {
    private final List<TokenLine> lines;
    private final Optional<Path> file;

    private Token(List<TokenLine> lines, Optional<Path> file) {
        this.lines = List.copyOf(lines);
        this.file = file;
    }

    /**
     * A single unrestricted token.
     *
     * @throws IllegalArgumentException if the text is not a valid bearer token
     */
    public static Token of(String text) {
        return new Token(List.of(TokenLine.unrestricted(text, "token")), Optional.empty());
    }

    /**
     * Reads a file with one token per line, as {@code docs/operate/security.md} describes.
     *
     * @throws IllegalArgumentException if the file is unreadable, invalid or without tokens
     */
    public static Token read(Path file) {
        try {
            return new Token(parse(TextFile.read(file)), Optional.of(file));
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("there is no token file " + file, e);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the token file " + file + " cannot be read: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the token file " + file + " holds no token: " + e.getMessage(), e);
        }
    }

    private static List<TokenLine> parse(String text) {
        List<TokenLine> lines = new ArrayList<>();
        int number = 0;
        for (String line : text.lines().map(String::strip).toList()) {
            number++;
            if (line.isEmpty() || line.startsWith("#")) continue;
            try {
                add(TokenLine.parse(line, number), lines);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
            }
        }
        if (lines.isEmpty()) throw new IllegalArgumentException("write one token on each line");
        return lines;
    }

    private static void add(TokenLine line, List<TokenLine> lines) {
        for (TokenLine earlier : lines) {
            boolean alike = earlier.account().unrestricted() && line.account().unrestricted();
            if (earlier.secret().equals(line.secret()) && !alike) {
                throw new IllegalArgumentException("an earlier line has the same token");
            }
        }
        lines.add(line);
    }

    /**
     * The account of the given token. The comparison takes constant time, to prevent timing
     * attacks.
     *
     * @hidden
     */
    public Optional<Account> account(String given) {
        byte[] bytes = given.getBytes(StandardCharsets.UTF_8);
        Optional<Account> found = Optional.empty();
        for (TokenLine line : lines) {
            if (MessageDigest.isEqual(line.secret().getBytes(StandardCharsets.UTF_8), bytes)) {
                found = Optional.of(line.account());
            }
        }
        return found;
    }

    boolean is(String given) {
        return account(given).isPresent();
    }

    /**
     * The unrestricted tokens, in file order.
     *
     * @hidden
     */
    public List<String> unrestricted() {
        return lines.stream()
                .filter(line -> line.account().unrestricted())
                .map(TokenLine::secret)
                .toList();
    }

    /**
     * @hidden
     */
    public Optional<Path> file() {
        return file;
    }

    /**
     * @hidden
     */
    public boolean hasSameLines(Token other) {
        return lines.equals(other.lines);
    }

    /** The {@code Authorization} header value for the first token. */
    public String header() {
        return "Bearer " + word();
    }

    /** The secret of the first token. */
    public String word() {
        return lines.get(0).secret();
    }

    @Override
    public String toString() {
        return "Token(...)";
    }
}
