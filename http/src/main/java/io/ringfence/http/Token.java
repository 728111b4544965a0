package io.ringfence.http;

import io.ringfence.http.internal.token.Account;
import io.ringfence.http.internal.token.TokenDamage;
import io.ringfence.http.internal.token.TokenFile;
import io.ringfence.http.internal.token.TokenLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/**
 * The bearer tokens that a node accepts (RFC 6750), each with its name and rights. A server reads
 * their file again when it changes. No message contains a token. Immutable.
 */
public final class Token {
    private final List<TokenLine> lines;
    private final Optional<Path> file;
    private final Optional<TokenFile> content;

    private Token(List<TokenLine> lines, Optional<Path> file, Optional<TokenFile> content) {
        this.lines = List.copyOf(lines);
        this.file = file;
        this.content = content;
    }

    /**
     * A single unrestricted token.
     *
     * @throws IllegalArgumentException if the text is not a valid bearer token, or is what a failed
     *     lookup of a secret returns: null, or a word such as "null"
     */
    public static Token of(String text) {
        return new Token(
                List.of(TokenLine.unrestricted(text, "token")), Optional.empty(), Optional.empty());
    }

    /**
     * Reads a file with one token per line, as {@code docs/operate/security.md} describes.
     *
     * @throws IllegalArgumentException if the file is unreadable, invalid or without tokens
     */
    public static Token read(Path file) {
        TokenFile content = parse(file);
        return new Token(content.tokens(), Optional.of(file), Optional.of(content));
    }

    private static TokenFile parse(Path file) {
        try {
            return TokenFile.parse(TextFile.read(file));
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

    /**
     * For a server, where a damaged file could grant more than the whole one.
     *
     * @param earlier the tokens that the server has used so far; these at its start
     * @throws IllegalArgumentException if the file may be cut or wrapped
     * @hidden
     */
    public void requireWhole(Token earlier) {
        if (content.isEmpty()) return;
        try {
            TokenDamage.check(content.get());
            TokenDamage.checkChange(earlier.content.orElseThrow(), content.get());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the token file " + file.orElseThrow() + " may be damaged: " + e.getMessage(),
                    e);
        }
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
