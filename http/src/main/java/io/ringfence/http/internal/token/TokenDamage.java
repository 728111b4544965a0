package io.ringfence.http.internal.token;

import static io.ringfence.http.internal.token.TokenFile.BEGIN;
import static io.ringfence.http.internal.token.TokenFile.END;
import static io.ringfence.http.internal.token.TokenFile.refusal;

import io.ringfence.http.internal.token.TokenFile.Entry;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Recognizes a token file that was cut or whose lines were wrapped. Less text grants more in such a
 * file: a word alone is an admin token, and a right without a prefix covers all keys.
 *
 * <p>A file with markers proves that it is whole. Without markers some damaged files equal whole
 * ones; {@code docs/adr/0022} lists which of them pass. Each check throws an {@link
 * IllegalArgumentException} that quotes nothing from the file.
 */
public final class TokenDamage {
    /** From this length on, a text is taken for a random token, which nobody can guess. */
    private static final int LONG_CHARACTERS = 16;

    /** Below this length, even a file with nothing else is taken for the start of a token. */
    private static final int STUB_CHARACTERS = 4;

    private static final Pattern PLAIN_WORD = Pattern.compile("[A-Za-z][a-z]{0,19}\\.?");

    private static final String CUT =
            "the file ends without a line break, and may have been cut here. If the line is"
                    + " complete, end it with a line break";
    private static final String WRAPPED =
            "this word alone would be an admin token, but looks like a part of another line. Mend"
                    + " that line; or, if the word is a token, write TOKEN name=NAME all";

    private TokenDamage() {}

    /** Refuses what looks damaged by itself. */
    public static void check(TokenFile file) {
        if (file.begin() > 0 || file.end() > 0) checkMarkers(file);
        else checkShape(file);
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

    private static void checkShape(TokenFile file) {
        if (file.lacksLineBreak() && looksCut(file)) throw refusal(file.last().number(), CUT);
        for (Entry entry : file.entries()) {
            if (!entry.isNamed() && looksWrapped(entry, file.entries())) {
                throw refusal(entry.number(), WRAPPED);
            }
        }
    }

    private static boolean looksCut(TokenFile file) {
        Entry last = file.last();
        if (last.isNamed()) return endsInWord(file) && !isLikelyComplete(last.lastWord());
        if (file.entries().size() > 1) return true;
        return last.secret().length() < (last.followsWords() ? LONG_CHARACTERS : STUB_CHARACTERS);
    }

    private static boolean endsInWord(TokenFile file) {
        return file.text().endsWith(file.last().lastWord());
    }

    /** A prefix usually ends with a separator. The rights that reveal data must show a limit. */
    private static boolean isLikelyComplete(String word) {
        if (word.equals(TokenLine.ALL)) return true;
        Grant grant = Grant.parse(word).orElseThrow();
        if (grant.right() == Right.OPERATE) return !grant.groups().isEmpty();
        if (!grant.right().hasPrefix()) return true;
        return !grant.prefix().isEmpty()
                && !Character.isLetterOrDigit(word.codePointBefore(word.length()));
    }

    private static boolean looksWrapped(Entry entry, List<Entry> all) {
        String word = entry.secret();
        if (all.size() > 1 && Grant.parse(word).isPresent()) return true;
        // The file had an admin token before any wrap, so its only one is no remnant.
        long admins = all.stream().filter(e -> e.token().account().unrestricted()).count();
        if (!entry.followsWords() || admins == 1) return false;
        int longest = all.stream().mapToInt(e -> e.secret().length()).max().orElseThrow();
        return PLAIN_WORD.matcher(word).matches()
                || word.length() < Math.min(LONG_CHARACTERS, longest / 2);
    }

    /** Refuses what looks like a damaged form of the file that a node is using. */
    public static void checkChange(TokenFile earlier, TokenFile file) {
        boolean onlyWrapped =
                file.entries().size() > earlier.entries().size()
                        && withoutBlanks(file).equals(withoutBlanks(earlier));
        for (Entry entry : file.entries()) {
            if (earlier.entries().stream().anyMatch(old -> grantsAsMuch(old, entry))) continue;
            if (onlyWrapped) {
                throw refusal(entry.number(), "a line break splits a line of the earlier file");
            }
            if (file.lacksLineBreak() && entry.equals(file.last()) && looksCut(earlier, file)) {
                throw refusal(entry.number(), CUT);
            }
            if (!entry.isNamed() && startsAToken(entry, earlier)) {
                throw refusal(entry.number(), WRAPPED);
            }
        }
    }

    private static boolean grantsAsMuch(Entry old, Entry entry) {
        return old.secret().equals(entry.secret())
                && (old.token().account().unrestricted() || old.words().equals(entry.words()));
    }

    private static boolean startsAToken(Entry entry, TokenFile earlier) {
        return earlier.entries().stream().anyMatch(old -> old.secret().startsWith(entry.secret()));
    }

    private static String withoutBlanks(TokenFile file) {
        return file.text().replaceAll("\\s", "");
    }

    private static boolean looksCut(TokenFile earlier, TokenFile file) {
        Entry last = file.last();
        List<Entry> before = earlier.entries();
        if (!last.isNamed()) {
            int shortest = before.stream().mapToInt(e -> e.secret().length()).min().orElseThrow();
            return before.stream().anyMatch(old -> !old.token().account().unrestricted())
                    || last.secret().length() < Math.min(LONG_CHARACTERS, shortest);
        }
        String word = last.lastWord();
        List<String> rights = earlierRights(last, before);
        // A shorter list of groups grants less.
        return endsInWord(file)
                && !rights.contains(word)
                && rights.stream()
                        .filter(old -> word.contains("=") || !old.startsWith(word + ","))
                        .anyMatch(old -> old.startsWith(word));
    }

    /** The rights that the token had; for a new token, those of the tokens with its name. */
    private static List<String> earlierRights(Entry entry, List<Entry> before) {
        boolean known = before.stream().anyMatch(old -> old.secret().equals(entry.secret()));
        Function<Entry, String> key = known ? Entry::secret : e -> e.token().account().name();
        return before.stream()
                .filter(old -> key.apply(old).equals(key.apply(entry)))
                .flatMap(old -> old.words().stream().skip(2))
                .toList();
    }

    /** The last line, if it passed the checks and could still be the start of a narrower line. */
    public static OptionalInt doubtfulLine(TokenFile file) {
        Entry last = file.last();
        boolean doubtful =
                last.isNamed()
                        ? endsInWord(file) && !last.lastWord().equals(TokenLine.ALL)
                        : last.secret().length() < LONG_CHARACTERS;
        return file.lacksLineBreak() && doubtful
                ? OptionalInt.of(last.number())
                : OptionalInt.empty();
    }
}
