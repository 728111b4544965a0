package io.ringfence.internal.replica.inspect;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One of the lists that the inspector shows.
 *
 * @param name of the outbox, the path in the state, the id of an entity, or a prefix of ids;
 *     otherwise empty
 * @param start the id at which a list of entities continues; otherwise empty
 */
public record Listing(Kind kind, String name, String start) {
    /** Keeps a cursor from looking like a number or an option. */
    private static final String CURSOR = "k";

    /** Nodes send each other the names. */
    public enum Kind {
        ENTRIES,
        STATE,
        TIMERS,
        OUTBOX,
        DEAD_LETTERS,
        ENTITIES,
        ENTITY,
        MESSAGES
    }

    /** There is no outbox of that name, or nothing at that path. */
    public static final class Missing extends IllegalArgumentException {
        Missing(String message) {
            super(message);
        }
    }

    public Listing {
        if (kind == Kind.STATE && !name.isEmpty() && !name.startsWith("/")) {
            throw new IllegalArgumentException("a path starts with a slash, such as /jobs/17");
        }
    }

    public Listing(Kind kind, String name) {
        this(kind, name, "");
    }

    /**
     * This listing in a group of entities, whose state has the paths {@code /KIND/KEY/FIELD}. A
     * path without a key lists entities.
     *
     * @param from the {@code next} of the previous page
     */
    public Listing ofEntities(Optional<String> from) {
        boolean keyless = kind == Kind.STATE && steps().size() < 2;
        if (!keyless && kind != Kind.ENTITIES) return this;
        String prefix = keyless && !name.isEmpty() ? steps().get(0) + "/" : name;
        return new Listing(Kind.ENTITIES, prefix, from.map(Listing::idOf).orElse(""));
    }

    /** The id that the first two steps of the path form. */
    public String entityOfPath() {
        return String.join("/", steps().subList(0, 2));
    }

    List<String> steps() {
        return Stream.of(name.split("/", -1))
                .skip(1)
                .map(step -> step.replace("~1", "/").replace("~0", "~"))
                .toList();
    }

    static String path(String parent, String step) {
        return parent + "/" + step.replace("~", "~0").replace("/", "~1");
    }

    /** The id of an entity in characters that are safe in a URL and in a shell. */
    public static String cursor(String id) {
        return CURSOR
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(id.getBytes(StandardCharsets.UTF_8));
    }

    public static String idOf(String cursor) {
        if (!cursor.matches(CURSOR + "[\\w-]+") || cursor.length() % 4 == 2) {
            throw new IllegalArgumentException(
                    "from must be the next of an earlier page of entities");
        }
        return new String(
                Base64.getUrlDecoder().decode(cursor.substring(1)), StandardCharsets.UTF_8);
    }

    public Missing missing() {
        return new Missing(
                kind == Kind.STATE
                        ? "the state has nothing at " + name
                        : "the group has no outbox of that name with events or a handler");
    }
}
