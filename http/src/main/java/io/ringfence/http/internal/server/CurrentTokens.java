package io.ringfence.http.internal.server;

import io.ringfence.http.internal.token.Tokens;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The valid tokens, reloaded from their file. One thread reloads, and any may read. */
public final class CurrentTokens {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentTokens.class);

    private volatile Tokens current;
    private Tokens lastRead;
    private String lastError = "";

    /**
     * @throws IllegalArgumentException when a node cannot use these tokens
     */
    public CurrentTokens(Tokens first) {
        this.current = checked(first, first);
        this.lastRead = first;
    }

    /** {@link SessionIds} explains why an admin token is required. */
    private static Tokens checked(Tokens tokens, Tokens earlier) {
        tokens.requireWhole(earlier);
        if (!tokens.unrestricted().isEmpty()) return tokens;
        throw new IllegalArgumentException(
                "the token file %s needs one token that may do everything: add TOKEN name=admin all"
                        .formatted(tokens.file().orElseThrow()));
    }

    public Tokens get() {
        return current;
    }

    /**
     * Reads the file, and returns whether the valid tokens changed. A change applies only after it
     * was read twice, because a file that is being written may lack its last lines.
     */
    public boolean reload() {
        Tokens before = lastRead;
        lastRead = read().orElse(current);
        boolean changed = !lastRead.hasSameLines(current);
        if (changed && !lastRead.hasSameLines(before)) return false;
        // Also without a change, so that the next read is compared with the latest comments.
        current = lastRead;
        if (changed) LOG.info("read the changed token file {}", current.file().orElseThrow());
        return changed;
    }

    private Optional<Tokens> read() {
        if (current.file().isEmpty()) return Optional.empty();
        try {
            Tokens read = checked(Tokens.read(current.file().get()), current);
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
