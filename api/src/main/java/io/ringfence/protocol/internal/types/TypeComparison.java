package io.ringfence.protocol.internal.types;

import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.TypeGraph.Form;
import io.ringfence.protocol.internal.types.TypeGraph.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds what one shape can write and another cannot read. Both are walked side by side. */
public final class TypeComparison {
    private static final String NULL = "null";
    private static final String REPLIES = "replies";
    private static final String NO_REPLY = "java.lang.Void";
    private static final String IN_WRAPPER = " in a @JsonValue";

    /** Each reads the ones before it. A missing primitive is 0, and a missing wrapper is null. */
    private static final List<List<String>> WIDENING =
            List.of(
                    List.of("byte", "short", "int", "long"),
                    List.of(
                            "java.lang.Byte",
                            "java.lang.Short",
                            "java.lang.Integer",
                            "java.lang.Long"));

    /**
     * A member of the written shape that the reader lacks, or reads as another type.
     *
     * @param role {@code commands}, {@code events}, {@code replies} or {@code state}
     * @param form of its owner
     * @param written the member's type
     * @param read the reader's type; empty if the reader lacks the member
     */
    public record Gap(
            String role,
            Form form,
            String owner,
            String member,
            String written,
            Optional<String> read) {
        /** Such as {@code Order.note}; for the content of a container, the field that holds it. */
        public String name() {
            int content = owner.indexOf('[');
            if (content >= 0) return owner.substring(0, content);
            return owner.equals(TypeGraph.ROOT) ? member : owner + "." + member;
        }

        /** Such as "the field Order.note". */
        public String subject() {
            if (name().equals(role)) return "the type of the " + role;
            if (isOfRevision()) {
                return "revision "
                        + TypeGraph.revisionOf(member)
                        + " of the state of "
                        + TypeGraph.kindOf(member);
            }
            if (isOfEntity()) return "the kind of entity " + member;
            if (owner.equals(role)) return "the type of the " + role + " of " + member;
            return "the " + (owner.contains("[") ? Form.RECORD : form).member() + " " + name();
        }

        /** Whether the reader lacks a kind of entity. Their choice is named like its role. */
        public boolean isOfEntity() {
            return owner.equals(role) && form == Form.CHOICE && read.isEmpty();
        }

        /** Whether the member is a kind's state after a migration. */
        public boolean isOfRevision() {
            return owner.equals(role) && member.indexOf(TypeGraph.REVISION) >= 0;
        }

        /** Whether the reader lacks only the null of this field. */
        public boolean isOfNull() {
            return written.equals(NULL);
        }

        /** Whether the reader reads that number, although it has a smaller type for it. */
        public boolean fits(Object value) {
            for (List<String> sizes : WIDENING) {
                int size = sizes.indexOf(read.orElse("").replace(IN_WRAPPER, ""));
                if (size < 0 || !sizes.contains(written.replace(IN_WRAPPER, ""))) continue;
                long sign = ((Number) value).longValue() >> ((Byte.SIZE << size) - 1);
                return sign == 0 || sign == -1;
            }
            return false;
        }
    }

    /**
     * A field whose absence the reader takes for another value than its writer meant.
     *
     * @param name the reader's, such as {@code Order.note}
     */
    public record Misread(String name, Absence written, Absence read) {}

    private final SortedMap<String, String> writtenDefaults;
    private final KindMarks marks;
    private final List<Misread> misread = new ArrayList<>();
    private final TypeGraph written;
    private final TypeGraph reader;
    private final SortedSet<String> seen = new TreeSet<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final SortedMap<String, String> counterparts = new TreeMap<>();

    /** By place, the reader's records that are subtypes in the written shape, as JSON strings. */
    private final SortedMap<String, String> joined = new TreeMap<>();

    private TypeComparison(TypeShape written, TypeShape reader) {
        this.writtenDefaults = written.defaults();
        this.marks = KindMarks.of(written);
        this.written = TypeGraph.parse(written.text());
        this.reader = TypeGraph.parse(reader.text());
    }

    /**
     * A role that has no shape on one side is not compared. Neither is what the written shape's
     * {@link KindMarks} say that no data contains.
     */
    public static TypeComparison of(TypeShape written, TypeShape reader) {
        TypeComparison all = new TypeComparison(written, reader);
        for (String role : all.written.roles().keySet()) {
            if (all.reader.roles().containsKey(role)) {
                all.compare(role, TypeGraph.ROOT, TypeGraph.ROOT, role);
            }
        }
        return all;
    }

    /**
     * A release's shape as the log records it after that active one. A field keeps the meaning that
     * its absence had when the field was added.
     */
    public static TypeShape activated(TypeShape release, TypeShape active) {
        if (release.hasTypesOf(active)) return active;
        TypeComparison comparison = of(release, active);
        SortedMap<String, String> kept = new TreeMap<>();
        for (Map.Entry<String, String> each : release.defaults().entrySet()) {
            boolean first = active.isEmpty() && each.getValue().startsWith(TypeShape.PRESET);
            if (first || comparison.written.hasInitialValue(each.getKey())) {
                kept.put(each.getKey(), each.getValue());
            }
        }
        for (Gap gap : comparison.gaps()) {
            String value = release.defaults().get(gap.name());
            if (value == null || gap.read().isPresent()) continue;
            kept.put(gap.name(), value.startsWith(TypeShape.PRESET) ? value.substring(1) : value);
        }
        for (Map.Entry<String, String> same : comparison.counterparts().entrySet()) {
            String value = active.defaults().get(same.getValue());
            if (value != null) kept.put(same.getKey(), value);
        }
        kept.putAll(comparison.joined);
        // The builds before data format 5 cannot be rolled back to.
        if (comparison.reader.types().containsKey(TypeGraph.ABSENCES)) {
            Rollback.remember(active, kept);
        }
        return KindMarks.of(active).in(new TypeShape(release.text(), kept));
    }

    /**
     * The group's shape as a partition with that active one takes it. The partition's data keeps
     * its meaning, also if the placement table has lost a default in a restore or a recovery. Marks
     * describe the data of their own log, so the partition keeps its own.
     */
    public static TypeShape followed(TypeShape group, TypeShape active) {
        if (group.hasTypesOf(active)) return active;
        TypeComparison comparison = of(group, active);
        SortedMap<String, String> kept = new TreeMap<>(group.defaults());
        for (Map.Entry<String, String> same : comparison.counterparts().entrySet()) {
            String value = active.defaults().get(same.getValue());
            if (value != null) kept.put(same.getKey(), value);
            else if (!comparison.written.hasInitialValue(same.getKey())) kept.remove(same.getKey());
        }
        kept.putAll(comparison.joined);
        return KindMarks.of(active).in(new TypeShape(group.text(), kept));
    }

    /** A type that several roles share has its gaps in each of them. */
    public List<Gap> gaps() {
        return List.copyOf(gaps);
    }

    /** The subtypes of the written shape that the reader has in place of their sealed type. */
    public List<String> unsealed() {
        return joined.values().stream().map(TypeComparison::unquoted).toList();
    }

    /** The record that an active shape had in that place before it had a sealed type there. */
    public static Optional<String> original(TypeShape active, String place) {
        return Optional.ofNullable(active.defaults().get(place)).map(TypeComparison::unquoted);
    }

    static String unquoted(String json) {
        return json.substring(1, json.length() - 1);
    }

    /** For a written shape that is active, and so has the stored defaults. */
    public List<Misread> misread() {
        return List.copyOf(misread);
    }

    /** The reader's name of each written member that it has, with whatever type. */
    public SortedMap<String, String> counterparts() {
        return new TreeMap<>(counterparts);
    }

    private void compare(String role, String owner, String readersOwner, String member) {
        Type type = written.types().get(owner);
        String from = type.members().get(member);
        String to = reader.types().get(readersOwner).members().get(member);
        if (owner.equals(role) && isGone(role, member, to == null)) return;
        if (to != null) counterparts.put(owner + "." + member, readersOwner + "." + member);
        // A kind of entity without replies ignores any reply, and any kind reads its null.
        if (to != null && owner.equals(REPLIES) && (from.equals(NO_REPLY) || to.equals(NO_REPLY))) {
            return;
        }
        if (to == null || !reads(type.form(), from, to)) {
            if (to != null && joins(role, owner + "." + member, from, to)) return;
            Optional<String> read = Optional.ofNullable(to).map(name -> label(reader, name));
            gaps.add(new Gap(role, type.form(), owner, member, label(written, from), read));
            return;
        }
        if (reader.types().get(readersOwner).nonNull().contains(member)
                && !type.nonNull().contains(member)) {
            gaps.add(new Gap(role, type.form(), owner, member, NULL, Optional.of("non-null")));
        }
        if (type.form() == Form.RECORD) compareAbsence(owner, readersOwner, member);
        compareMembers(role, TypeGraph.unwrapped(from), TypeGraph.unwrapped(to));
    }

    /** A release that keeps a rewritten revision must keep its class, because exports have it. */
    private boolean isGone(String role, String member, boolean dropped) {
        if (marks.isEmpty()) return false;
        String kind = TypeGraph.kindOf(member);
        return marks.isRemoved(kind)
                || (dropped
                        && role.equals(TypeGraph.STATE)
                        && TypeGraph.revisionOf(member) < marks.rewritten(kind));
    }

    /** Compares a record with the subtype of the same name. Returns false if there is none. */
    private boolean joins(String role, String place, String from, String to) {
        if (!written.commandsAndEvents().containsKey(place)
                || !reader.commandsAndEvents().containsKey(place)) return false;
        if (written.is(from, Form.RECORD)) {
            Optional<String> subtype = subtype(reader, to, from);
            subtype.ifPresent(read -> compareMembers(role, from, read));
            return subtype.isPresent();
        }
        Optional<String> subtype = subtype(written, from, to);
        if (subtype.isEmpty() || !reader.is(to, Form.RECORD)) return false;
        String original = TypeGraph.simpleName(to);
        joined.put(place, '"' + original + '"');
        compareMembers(role, subtype.get(), to);
        for (Map.Entry<String, String> each : written.types().get(from).members().entrySet()) {
            if (each.getKey().equals(original)) continue;
            gaps.add(
                    new Gap(
                            role,
                            Form.CHOICE,
                            from,
                            each.getKey(),
                            label(written, each.getValue()),
                            Optional.empty()));
        }
        return true;
    }

    private static Optional<String> subtype(TypeGraph graph, String choice, String record) {
        if (!graph.is(choice, Form.CHOICE)) return Optional.empty();
        return Optional.ofNullable(
                        graph.types().get(choice).members().get(TypeGraph.simpleName(record)))
                .filter(type -> graph.is(type, Form.RECORD));
    }

    private void compareMembers(String role, String from, String to) {
        boolean nested = written.types().containsKey(from) && reader.types().containsKey(to);
        if (!nested || !seen.add(role + " " + from + " " + to)) return;
        for (Map.Entry<String, String> each : written.types().get(from).members().entrySet()) {
            compare(role, from, to, each.getKey());
        }
    }

    private void compareAbsence(String owner, String readersOwner, String member) {
        Absence meant = written.absence(owner, member);
        Absence read = reader.absence(readersOwner, member);
        if (meant == read || meant == Absence.UNKNOWN || read == Absence.UNKNOWN) return;
        Absence ofKotlin =
                writtenDefaults.containsKey(owner + "." + member) ? Absence.INITIAL : Absence.BLANK;
        if (meant == Absence.KOTLIN) meant = ofKotlin;
        if (read == Absence.KOTLIN) read = ofKotlin;
        if (meant != read) misread.add(new Misread(readersOwner + "." + member, meant, read));
    }

    /** Leaves the members of the two types aside. */
    private boolean reads(Form owner, String from, String to) {
        if (written.leavesOpen(from, to) || reader.leavesOpen(to, from)) return true;
        // A missing field is an empty collection, but null if a class wraps that collection.
        if (owner == Form.RECORD
                && TypeGraph.isWrapped(from) != TypeGraph.isWrapped(to)
                && from.contains("[")) return false;
        return reads(TypeGraph.unwrapped(from), TypeGraph.unwrapped(to));
    }

    private boolean reads(String from, String to) {
        Type one = written.types().get(from);
        Type other = reader.types().get(to);
        if (one != null || other != null) {
            return one != null && other != null && one.form() == other.form();
        }
        for (List<String> sizes : WIDENING) {
            if (sizes.contains(from)) return sizes.indexOf(from) <= sizes.indexOf(to);
        }
        return from.equals(to);
    }

    private static String label(TypeGraph graph, String name) {
        if (TypeGraph.isWrapped(name)) {
            return label(graph, TypeGraph.unwrapped(name)) + IN_WRAPPER;
        }
        if (name.equals(TypeGraph.CUSTOM)) return "a type without a shape";
        if (name.equals(TypeGraph.UNNAMED)) return "a type whose shape was not recorded";
        Type type = graph.types().get(name);
        if (type == null) return name;
        return name.contains("[")
                ? (type.form() == Form.ARRAY ? "an " : "a ") + type.form().label()
                : "the " + type.form().label() + " " + name;
    }
}
