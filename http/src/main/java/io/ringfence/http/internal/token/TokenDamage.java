package io.ringfence.http.internal.token;

import static io.ringfence.http.internal.token.TokenFile.BEGIN;
import static io.ringfence.http.internal.token.TokenFile.END;
import static io.ringfence.http.internal.token.TokenFile.refusal;

import io.ringfence.http.internal.token.TokenFile.Entry;
import java.util.List;

/**
 * Refuses a token file that may have been cut, or whose lines may have been wrapped. Less text
 * grants more in such a file: a word alone is an admin token, and a right without a prefix covers
 * all keys. Each check throws an {@link IllegalArgumentException} that quotes nothing from the
 * file.
 */
public final class TokenDamage {
    /** From this length on, the start of a random token cannot be guessed. */
    private static final int LONG_CHARACTERS = 16;

    private TokenDamage() {}

    /** A file is whole if markers prove it, or if it has nothing but tokens. */
    public static void check(TokenFile file) {
        if (file.begin() > 0 || file.end() > 0) checkMarkers(file);
        else checkPlain(file);
    }

    private static void checkMarkers(TokenFile file) {
        if (file.begin() == 0) {
            throw refusal(file.end(), END + " needs " + BEGIN + " before the first token");
        }
        if (file.end() == 0) {
            throw refusal((int) file.text().lines().count(), "the file ends here, without " + END);
        }
        for (Entry entry : file.entries()) {
            if (entry.number() < file.begin() || entry.number() > file.end()) {
                throw refusal(entry.number(), "put all tokens between " + BEGIN + " and " + END);
            }
            if (!entry.isNamed()) {
                throw refusal(entry.number(), "after " + BEGIN + ", each token needs name=NAME");
            }
        }
    }

    private static void checkPlain(TokenFile file) {
        List<String> lines = file.text().lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).matches("[^#\\s]*")) continue;
            throw refusal(
                    i + 1,
                    "a file with names, rights or comments needs the line %s before its tokens, the"
                                    .formatted(BEGIN)
                            + " line %s after them, and name=NAME for each token".formatted(END));
        }
        if (file.lacksLineBreak() && file.last().secret().length() < LONG_CHARACTERS) {
            throw refusal(
                    file.last().number(),
                    "the file ends without a line break, and may have been cut here. If the line is"
                            + " complete, end it with a line break");
        }
    }

    /** A line break after its # would revive a token that the running node has in a comment. */
    public static void checkChange(TokenFile earlier, TokenFile file) {
        if (!withoutBlanks(file).equals(withoutBlanks(earlier))) return;
        for (Entry entry : file.entries()) {
            if (earlier.tokens().contains(entry.token()) || !entry.isNamed()) continue;
            throw refusal(entry.number(), "a line break splits a line of the earlier file");
        }
    }

    private static String withoutBlanks(TokenFile file) {
        return file.text().replaceAll("\\s", "");
    }
}
