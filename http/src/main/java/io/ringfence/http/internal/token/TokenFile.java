package io.ringfence.http.internal.token;

import java.util.ArrayList;
import java.util.List;

/**
 * The parsed text of a token file. {@link TokenDamage} says whether the text can be trusted.
 *
 * @param entries the lines with a token; at least one
 * @param begin the number of the line with {@link #BEGIN}; 0 without one
 * @param end likewise for {@link #END}
 */
public record TokenFile(String text, List<Entry> entries, int begin, int end) {
    /** The markers are comments to earlier releases, and have no blank at which to wrap. */
    static final String BEGIN = "#BEGIN-TOKENS";

    static final String END = "#END-TOKENS";

    /**
     * A line with a token.
     *
     * @param number counted from 1
     */
    record Entry(int number, List<String> words, TokenLine token) {
        boolean isNamed() {
            return words.size() > 1;
        }

        String secret() {
            return token.secret();
        }

        @Override
        public String toString() {
            return "Entry(line " + number + ")";
        }
    }

    /**
     * @throws IllegalArgumentException with the line's number, and nothing of its text
     */
    public static TokenFile parse(String text) {
        List<String> lines = text.lines().map(String::strip).toList();
        List<Entry> entries = new ArrayList<>();
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1);
            if (line.isEmpty() || line.startsWith("#")) continue;
            List<String> words = List.of(line.split("\\s+"));
            add(new Entry(number, words, token(line, number)), entries);
        }
        if (entries.isEmpty()) throw new IllegalArgumentException("write one token on each line");
        return new TokenFile(
                text, List.copyOf(entries), lines.indexOf(BEGIN) + 1, lines.indexOf(END) + 1);
    }

    private static TokenLine token(String line, int number) {
        try {
            return TokenLine.parse(line, number);
        } catch (IllegalArgumentException e) {
            throw refusal(number, e.getMessage());
        }
    }

    private static void add(Entry entry, List<Entry> entries) {
        for (Entry earlier : entries) {
            boolean alike =
                    earlier.token().account().unrestricted()
                            && entry.token().account().unrestricted();
            if (earlier.secret().equals(entry.secret()) && !alike) {
                throw refusal(entry.number(), "an earlier line has the same token");
            }
        }
        entries.add(entry);
    }

    static IllegalArgumentException refusal(int line, String reason) {
        return new IllegalArgumentException("line " + line + ": " + reason);
    }

    public List<TokenLine> tokens() {
        return entries.stream().map(Entry::token).toList();
    }

    Entry last() {
        return entries.get(entries.size() - 1);
    }

    /** Whether the text ends in the line of its last token, without a line break. */
    boolean lacksLineBreak() {
        return !text.endsWith("\n")
                && !text.endsWith("\r")
                && text.lines().count() == last().number();
    }

    @Override
    public String toString() {
        return "TokenFile(" + entries.size() + " tokens)";
    }
}
