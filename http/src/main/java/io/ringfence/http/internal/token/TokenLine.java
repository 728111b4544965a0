package io.ringfence.http.internal.token;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A line of a token file: {@code TOKEN}, or {@code TOKEN name=NAME RIGHT...}. */
public record TokenLine(String secret, Account account) {
    private static final Pattern SECRET = Pattern.compile("[A-Za-z0-9._~+/-]+=*");
    private static final Pattern NAME = Pattern.compile("name=[A-Za-z0-9._@-]{1,64}");

    /** What scripts and templates print for a secret that they did not find. */
    private static final Pattern NO_VALUE = Pattern.compile("(?i)null|nil|none|undefined");

    static final String ALL = "all";

    /**
     * @throws IllegalArgumentException if the secret is not a valid bearer token
     */
    public static TokenLine unrestricted(String secret, String name) {
        return new TokenLine(checked(secret), Account.unrestricted(name));
    }

    /**
     * @param number the line number, which identifies an unnamed token
     * @throws IllegalArgumentException with a message that quotes nothing from the line
     */
    public static TokenLine parse(String line, int number) {
        List<String> words = List.of(line.split("\\s+"));
        if (words.size() == 1) return unrestricted(line, "line " + number);
        if (!NAME.matcher(words.get(1)).matches() || words.size() == 2) {
            throw new IllegalArgumentException(
                    "a token is followed by nothing, or by name=NAME and at least one right");
        }
        String name = words.get(1).substring("name=".length());
        List<String> rights = words.subList(2, words.size());
        if (rights.equals(List.of(ALL))) return unrestricted(words.get(0), name);
        List<Grant> grants = new ArrayList<>();
        for (String word : rights) {
            int position = grants.size() + 3;
            grants.add(Grant.parse(word).orElseThrow(() -> invalidRight(position)));
        }
        return new TokenLine(checked(words.get(0)), new Account(name, false, List.copyOf(grants)));
    }

    private static IllegalArgumentException invalidRight(int position) {
        return new IllegalArgumentException(
                "word "
                        + position
                        + " is not a right: write read-keys, write-keys, read-leases or"
                        + " write-leases with an optional =PREFIX (percent-encoded, without"
                        + " quotes), timestamps, status, operate or inspect, each with an optional"
                        + " @GROUP before any prefix; or only all");
    }

    private static String checked(String secret) {
        if (secret == null || NO_VALUE.matcher(secret).matches()) {
            throw new IllegalArgumentException(
                    "null, nil, none and undefined are not tokens: check the lookup of the secret");
        }
        if (SECRET.matcher(secret).matches()) return secret;
        throw new IllegalArgumentException(
                "a token is one word of letters, digits and - . _ ~ + /, and = at its end");
    }

    @Override
    public String toString() {
        return "TokenLine(" + account.name() + ")";
    }
}
