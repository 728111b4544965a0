package io.ringfence.http.internal.token;

import io.ringfence.http.internal.message.Json;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/** The tokens that a node accepts, with their file. No message contains a token. Immutable. */
public final class Tokens {
    private final List<TokenLine> lines;
    private final Optional<Path> file;
    private final Optional<TokenFile> content;

    private Tokens(List<TokenLine> lines, Optional<Path> file, Optional<TokenFile> content) {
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
    public static Tokens of(String text) {
        return new Tokens(
                List.of(TokenLine.unrestricted(text, "token")), Optional.empty(), Optional.empty());
    }

    /**
     * Reads a file with one token per line, as {@code docs/operate/security.md} describes.
     *
     * @throws IllegalArgumentException if the file is unreadable, invalid or without tokens
     */
    public static Tokens read(Path file) {
        TokenFile content = parse(file);
        return new Tokens(content.tokens(), Optional.of(file), Optional.of(content));
    }

    private static TokenFile parse(Path file) {
        try {
            return TokenFile.parse(Json.decode(Files.readAllBytes(file)));
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("there is no token file " + file, e);
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "the token file " + file + " is not UTF-8: save it as UTF-8", e);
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
     */
    public void requireWhole(Tokens earlier) {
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

    /** The unrestricted tokens, in file order. */
    public List<String> unrestricted() {
        return lines.stream()
                .filter(line -> line.account().unrestricted())
                .map(TokenLine::secret)
                .toList();
    }

    public Optional<Path> file() {
        return file;
    }

    public boolean hasSameLines(Tokens other) {
        return lines.equals(other.lines);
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
