package io.ringfence.http.internal.server;

import io.ringfence.http.Token;
import java.util.Optional;
import java.util.OptionalInt;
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
        warnIfDoubtful();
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
     * was read twice, because a file that is being written may lack its last lines.
     */
    public boolean reload() {
        Token before = lastRead;
        lastRead = read().orElse(current);
        boolean changed = !lastRead.hasSameLines(current);
        if (changed && !lastRead.hasSameLines(before)) return false;
        // Also without a change, so that the next read is compared with the latest comments.
        current = lastRead;
        if (changed) {
            LOG.info("read the changed token file {}", current.file().orElseThrow());
            warnIfDoubtful();
        }
        return changed;
    }

    private void warnIfDoubtful() {
        OptionalInt line = current.doubtfulLine();
        if (line.isEmpty()) return;
        LOG.warn(
                "line {} of the token file {} has no line break; check that the line is complete,"
                        + " and add one",
                line.getAsInt(),
                current.file().orElseThrow());
    }

    private Optional<Token> read() {
        if (current.file().isEmpty()) return Optional.empty();
        try {
            Token read = checked(current.readAgain());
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
