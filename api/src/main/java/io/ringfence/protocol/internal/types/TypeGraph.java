package io.ringfence.protocol.internal.types;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Types by their names. The names of members are those in the JSON. The names of types only connect
 * the graph, so renaming a class changes nothing unless it is a kind. A name without an entry, such
 * as {@code int}, is a plain value. The text is stored, so its form must stay readable:
 *
 * <pre>
 * Event choice
 *  Added Added
 * Added record
 *  item java.lang.String
 *  tags Added.tags[]
 * </pre>
 */
public record TypeGraph(SortedMap<String, Type> types) {
    /** The record whose fields are the commands, events, replies and state that have a shape. */
    public static final String ROOT = "@";

    /** A value whose JSON a Jackson module or an annotation defines. */
    public static final String CUSTOM = "(custom)";

    /** A type that cannot be stored or described. It matches any, so that it can be corrected. */
    public static final String ANY = "(any)";

    /**
     * The type of a member that has no value, such as a constant. The builds before data format 6
     * also wrote it for {@link #CUSTOM}, {@link #ANY} and {@link #WRAPPED} types.
     */
    public static final String UNNAMED = "?";

    /** Precedes the type of a class's {@code JsonValue}, which is all the JSON of that class. */
    public static final String WRAPPED = "=";

    /**
     * The record that lists fields with their {@link Absence}. No type refers to it, so the builds
     * before data format 5 ignore it.
     */
    public static final String ABSENCES = "(missing)";

    /** The members of containers. */
    public static final String KEY = "key";

    public static final String VALUE = "value";

    /** Separates a kind of entity from the revision of its state. No kind's name contains it. */
    static final char REVISION = '@';

    /** The role of states. For entities, it also names the choice of all kinds' revisions. */
    static final String STATE = "state";

    /** Follows the type of a field that cannot be null. */
    private static final String NON_NULL = " non-null";

    /** What the members of a type are. */
    public enum Form {
        RECORD("field"),
        CHOICE("kind"),
        ENUM("constant"),
        LIST("content"),
        ARRAY("content"),
        SET("content"),
        MAP("content");

        private final String member;

        Form(String member) {
            this.member = member;
        }

        public String member() {
            return member;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One type of the graph.
     *
     * @param members the name of each member's type
     * @param nonNull the fields that Kotlin declares as not nullable
     */
    public record Type(Form form, SortedMap<String, String> members, SortedSet<String> nonNull) {
        public Type(Form form, SortedMap<String, String> members) {
            this(form, members, new TreeSet<>());
        }
    }

    /** Throws {@link IllegalArgumentException} unless the text is that of a graph. */
    public static TypeGraph parse(String text) {
        SortedMap<String, Type> types = new TreeMap<>();
        Type type = null;
        for (String line : text.lines().toList()) {
            boolean member = type != null && line.startsWith(" ");
            boolean nonNull = member && line.endsWith(NON_NULL);
            String[] words =
                    line.substring(0, line.length() - (nonNull ? NON_NULL.length() : 0))
                            .split(" ", -1);
            if (words.length != (member ? 3 : 2)) {
                throw new IllegalArgumentException("neither a type nor a member: " + line);
            }
            if (member) {
                type.members().put(unescaped(words[1]), unescaped(words[2]));
                if (nonNull) type.nonNull().add(unescaped(words[1]));
            } else {
                type = new Type(Form.valueOf(words[1].toUpperCase(Locale.ROOT)), new TreeMap<>());
                types.put(unescaped(words[0]), type);
            }
        }
        return new TypeGraph(types);
    }

    public String text() {
        StringBuilder text = new StringBuilder();
        types.forEach(
                (name, type) -> {
                    text.append(escaped(name) + " " + type.form().label() + "\n");
                    for (Map.Entry<String, String> each : type.members().entrySet()) {
                        text.append(" " + escaped(each.getKey()) + " " + escaped(each.getValue()));
                        text.append(type.nonNull().contains(each.getKey()) ? NON_NULL : "")
                                .append('\n');
                    }
                });
        return text.toString();
    }

    /** The type of each role that has a shape. */
    public SortedMap<String, String> roles() {
        return types.containsKey(ROOT) ? types.get(ROOT).members() : Collections.emptySortedMap();
    }

    /** The member of the choice of states that has this revision of a kind's state (ADR 0079). */
    public static String revision(String kind, int revision) {
        return revision == 1 ? kind : kind + REVISION + revision;
    }

    /** The kind of entity in a member of a role's choice. */
    public static String kindOf(String member) {
        int at = member.indexOf(REVISION);
        return at < 0 ? member : member.substring(0, at);
    }

    /** The revision in a member of the choice of states. */
    public static int revisionOf(String member) {
        int at = member.indexOf(REVISION);
        return at < 0 ? 1 : Integer.parseInt(member.substring(at + 1));
    }

    /** The kinds of entity, in the order of their names; empty for any other state machine. */
    public List<String> kinds() {
        return states().map(TypeGraph::kindOf).distinct().sorted().toList();
    }

    /** The revisions of that kind's state, ascending; empty without the kind. */
    public List<Integer> revisions(String kind) {
        return states().filter(member -> kindOf(member).equals(kind))
                .map(TypeGraph::revisionOf)
                .sorted()
                .toList();
    }

    private Stream<String> states() {
        return STATE.equals(roles().get(STATE))
                ? types.get(STATE).members().keySet().stream()
                : Stream.empty();
    }

    /**
     * The types that a record may leave for a sealed type, by their places, such as {@code
     * commands.stock}. A state machine without events has none, because its log stores commands as
     * the clients wrote them.
     */
    public SortedMap<String, String> commandsAndEvents() {
        SortedMap<String, String> all = new TreeMap<>();
        if (!roles().containsKey("events")) return all;
        for (String role : List.of("commands", "events")) {
            String type = roles().get(role);
            if (role.equals(type)) {
                types.get(role).members().forEach((kind, own) -> all.put(role + "." + kind, own));
            } else if (type != null) {
                all.put(ROOT + "." + role, type);
            }
        }
        return all;
    }

    /** Whether an event of that kind of entity can contain that member of that type. */
    public boolean isInEventsOf(String kind, String owner, String member) {
        if (owner.equals(ROOT)) return true;
        if (owner.equals("events")) return member.equals(kind);
        SortedSet<String> reached = new TreeSet<>();
        reach(types.get("events").members().getOrDefault(kind, ANY), reached);
        return reached.contains(owner);
    }

    private void reach(String name, SortedSet<String> reached) {
        Type type = types.get(unwrapped(name));
        if (type == null || !reached.add(unwrapped(name))) return;
        for (String each : type.members().values()) reach(each, reached);
    }

    /** The simple name of a type's class, such as {@code Take} for {@code stock:Take#2}. */
    public static String simpleName(String type) {
        return type.replaceAll("^.*:|#.*$", "");
    }

    /** The type whose JSON that type has. */
    public static String unwrapped(String type) {
        return isWrapped(type) ? type.substring(WRAPPED.length()) : type;
    }

    public static boolean isWrapped(String type) {
        return type.startsWith(WRAPPED);
    }

    /** Whether this graph says so little with that type that it may stand for the other. */
    boolean leavesOpen(String type, String other) {
        if (!type.equals(UNNAMED)) return unwrapped(type).equals(ANY);
        // Before data format 5, a class with a builder was unnamed too.
        return isWrapped(other) || other.equals(CUSTOM) || !types.containsKey(ABSENCES);
    }

    /** False for a plain value. */
    public boolean is(String type, Form form) {
        return types.containsKey(type) && types.get(type).form() == form;
    }

    public Absence absence(String owner, String field) {
        if (!types.containsKey(ABSENCES)) return Absence.UNKNOWN;
        SortedMap<String, String> listed = types.get(ABSENCES).members();
        String label = listed.getOrDefault(owner + "." + field, listed.get(owner));
        return label == null ? Absence.BLANK : Absence.of(label);
    }

    /** Whether the field with that name, such as {@code Order.note}, has an initial value. */
    boolean hasInitialValue(String name) {
        return types.containsKey(ABSENCES)
                && Absence.INITIAL.label().equals(types.get(ABSENCES).members().get(name));
    }

    private static String escaped(String name) {
        return name.replace("%", "%25")
                .replace(" ", "%20")
                .replace("\n", "%0A")
                .replace("\r", "%0D");
    }

    private static String unescaped(String name) {
        return name.replace("%0D", "\r")
                .replace("%0A", "\n")
                .replace("%20", " ")
                .replace("%25", "%");
    }
}
