package io.ringfence.http;

import io.ringfence.http.internal.token.Tokens;
import java.nio.file.Path;

/**
 * The bearer tokens that a node accepts (RFC 6750), each with its name and rights. A server reads
 * their file again when it changes. No message contains a token. Immutable.
 */
public final class Token {
    private final Tokens tokens;

    private Token(Tokens tokens) {
        this.tokens = tokens;
    }

    /**
     * A single unrestricted token.
     *
     * @throws IllegalArgumentException if the text is not a valid bearer token, or is what a failed
     *     lookup of a secret returns: null, or a word such as "null"
     */
    public static Token of(String text) {
        return new Token(Tokens.of(text));
    }

    /**
     * Reads a file with one token per line, as {@code docs/operate/security.md} describes.
     *
     * @throws IllegalArgumentException if the file is unreadable, invalid or without tokens
     */
    public static Token read(Path file) {
        return new Token(Tokens.read(file));
    }

    Tokens tokens() {
        return tokens;
    }

    /** The {@code Authorization} header value for the first token. */
    public String header() {
        return "Bearer " + word();
    }

    /** The secret of the first token. */
    public String word() {
        return tokens.word();
    }

    @Override
    public String toString() {
        return "Token(...)";
    }
}
