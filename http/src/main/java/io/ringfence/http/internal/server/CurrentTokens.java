package io.ringfence.http.internal.server;

import io.ringfence.http.Token;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The valid tokens, reloaded from their file. One thread reloads, and any may read. */
public final class CurrentTokens {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentTokens.class);

    private volatile Token current;
    private Token lastRead;
    private String lastError = "";

    /**
     * @throws IllegalArgumentException when a node cannot use these tokens
     */
    public CurrentTokens(Token first) {
        this.current = checked(first);
        this.lastRead = first;
    }

    /** See {@link SessionIds} for the reason. */
    private static Token checked(Token tokens) {
        if (!tokens.unrestricted().isEmpty()) return tokens;
        throw new IllegalArgumentException(
                "the token file %s needs one token that may do everything: add TOKEN name=admin all"
                        .formatted(tokens.file().orElseThrow()));
    }

    public Token get() {
        return current;
    }

    /**
     * Reads the file, and returns whether the valid tokens changed. A change applies only after it
     * was read twice, because a half-written line grants more rights than the complete line.
     */
    public boolean reload() {
        Optional<Token> read = current.file().flatMap(this::read);
        Token before = lastRead;
        lastRead = read.orElse(current);
        if (lastRead.hasSameLines(current) || !lastRead.hasSameLines(before)) return false;
        current = lastRead;
        LOG.info("read the changed token file {}", current.file().orElseThrow());
        return true;
    }

    private Optional<Token> read(Path file) {
        try {
            Token read = checked(Token.read(file));
            lastError = "";
            return Optional.of(read);
        } catch (IllegalArgumentException e) {
            if (!lastError.equals(e.getMessage())) {
                LOG.warn("still using the earlier tokens: {}", e.getMessage());
            }
            lastError = e.getMessage();
            return Optional.empty();
        }
    }
}
