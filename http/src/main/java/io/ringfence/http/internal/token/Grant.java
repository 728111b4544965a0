package io.ringfence.http.internal.token;

import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One right of a token: {@code RIGHT[@GROUP,GROUP][=PREFIX]} in a token file.
 *
 * @param groups empty for all groups
 * @param prefix empty for all names
 */
record Grant(Right right, List<String> groups, String prefix) {
    private static final String GROUP = "[A-Za-z0-9_-]{1,64}";
    private static final Pattern FORM =
            Pattern.compile("([a-z-]+)(?:@(%1$s(?:,%1$s)*))?(?:=([^\"']+))?".formatted(GROUP));

    /** Empty when the word is invalid. The prefix is percent-encoded where it has to be. */
    static Optional<Grant> parse(String word) {
        Matcher parts = FORM.matcher(word);
        if (!parts.matches()) return Optional.empty();
        List<String> groups =
                parts.group(2) == null ? List.of() : List.of(parts.group(2).split(","));
        String prefix = parts.group(3) == null ? "" : parts.group(3);
        return Stream.of(Right.values())
                .filter(right -> right.word().equals(parts.group(1)))
                .filter(right -> right.hasPrefix() || prefix.isEmpty())
                .findFirst()
                .flatMap(right -> decoded(prefix).map(text -> new Grant(right, groups, text)));
    }

    private static Optional<String> decoded(String prefix) {
        byte[] bytes = prefix.getBytes(StandardCharsets.UTF_8);
        try {
            return Optional.of(
                    PercentEncoding.decode(
                            "prefix", new String(bytes, StandardCharsets.ISO_8859_1)));
        } catch (Refusal e) {
            return Optional.empty();
        }
    }

    /**
     * @param name a key, a lease, or the prefix of a listing; empty for a right without names
     */
    boolean allows(Right needed, String group, String name) {
        return right.includes(needed) && isFor(group) && name.startsWith(prefix);
    }

    boolean isFor(String group) {
        return groups.isEmpty() || groups.contains(group);
    }
}
