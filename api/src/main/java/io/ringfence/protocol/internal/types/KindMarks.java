package io.ringfence.protocol.internal.types;

import io.ringfence.protocol.internal.TypeShape;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What rewrites have recorded about the kinds of entity in one log (ADR 0094). The marks are
 * reserved names among the defaults of the active shape, and last as long as their kind.
 *
 * @param all numbers, by names such as {@code (mark) FLOOR coupon}
 */
public record KindMarks(SortedMap<String, String> all) {
    public static final KindMarks NONE = new KindMarks(new TreeMap<>());

    private static final String PREFIX = "(mark) ";

    /** What a rewrite does to one kind. Logs and other nodes know these by their names. */
    public enum Step {
        /** From now on, no revision before that one is stored. */
        FLOOR,
        /** No stored state has a revision before that one. */
        REWRITTEN,
        /** From now on, nothing of the kind is stored. The number names this attempt. */
        CLOSED,
        /** Nothing of the kind is stored, as that attempt has verified. */
        REMOVED,
        /** Undoes that attempt to remove the kind, or {@link #ANY_ATTEMPT}. */
        REOPENED
    }

    public static final long ANY_ATTEMPT = 0;

    /** A request to a leader. The number is a revision, or names an attempt at a removal. */
    public record Change(Step step, String kind, long number) {
        /** Throws {@link IllegalArgumentException} unless {@link #text} has returned that. */
        public static Change parse(String text) {
            String[] words = text.split(" ", -1);
            if (words.length != 3) throw new IllegalArgumentException("not a mark: " + text);
            return new Change(Step.valueOf(words[0]), words[1], Long.parseLong(words[2]));
        }

        public String text() {
            return step + " " + kind + " " + number;
        }
    }

    public KindMarks {
        all = Collections.unmodifiableSortedMap(new TreeMap<>(all));
    }

    public static KindMarks of(TypeShape active) {
        return new KindMarks(marksIn(active.defaults()));
    }

    /** The marks that all of those shapes have. A backup may fall into a rewrite. */
    public static KindMarks common(List<TypeShape> shapes) {
        SortedMap<String, String> common = new TreeMap<>(of(shapes.get(0)).all);
        for (TypeShape each : shapes) common.entrySet().retainAll(of(each).all.entrySet());
        return new KindMarks(common);
    }

    private static SortedMap<String, String> marksIn(SortedMap<String, String> defaults) {
        return defaults.subMap(PREFIX, PREFIX + Character.MAX_VALUE);
    }

    /** That shape with these marks in place of its own, except those of the kinds that it lacks. */
    public TypeShape in(TypeShape shape) {
        if (isEmpty() && of(shape).isEmpty()) return shape;
        TypeGraph graph = TypeGraph.parse(shape.text());
        SortedMap<String, String> defaults = new TreeMap<>(shape.defaults());
        marksIn(defaults).clear();
        all.forEach(
                (name, number) -> {
                    if (!graph.revisions(kindIn(name)).isEmpty()) defaults.put(name, number);
                });
        return new TypeShape(shape.text(), defaults);
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** The earliest revision that may still be written. */
    public int floor(String kind) {
        return (int) Math.max(rewritten(kind), number(Step.FLOOR, kind).orElse(1L));
    }

    /** The earliest revision that a stored state may have. */
    public int rewritten(String kind) {
        return number(Step.REWRITTEN, kind).orElse(1L).intValue();
    }

    public boolean isClosed(String kind) {
        return isRemoved(kind) || number(Step.CLOSED, kind).isPresent();
    }

    public boolean hasClosedKind() {
        return all.keySet().stream().anyMatch(name -> isClosed(kindIn(name)));
    }

    public boolean isRemoved(String kind) {
        return number(Step.REMOVED, kind).isPresent();
    }

    /** Why a log with these marks and that shape cannot take the change. */
    public Optional<String> whyNot(Change change, TypeShape active) {
        String kind = change.kind();
        List<Integer> revisions = TypeGraph.parse(active.text()).revisions(kind);
        if (revisions.isEmpty()) return Optional.of("the active release has no kind " + kind);
        return switch (change.step()) {
            case FLOOR ->
                    revisions.stream().anyMatch(each -> each == change.number())
                            ? Optional.empty()
                            : Optional.of(
                                    "the active release lacks revision "
                                            + change.number()
                                            + " of "
                                            + kind);
            case REWRITTEN ->
                    change.number() <= floor(kind)
                            ? Optional.empty()
                            : Optional.of("earlier revisions of " + kind + " may still be written");
            case REMOVED ->
                    isRemoved(kind) || isAttempt(change)
                            ? Optional.empty()
                            : Optional.of("another command has reopened or closed " + kind);
            case CLOSED, REOPENED -> Optional.empty();
        };
    }

    /** Each change can be repeated. Only a reopening takes a mark back. */
    public KindMarks after(Change change) {
        String kind = change.kind();
        boolean done =
                switch (change.step()) {
                    case FLOOR -> change.number() <= floor(kind);
                    case REWRITTEN -> change.number() <= rewritten(kind);
                    case CLOSED, REMOVED -> isRemoved(kind);
                    case REOPENED -> change.number() != ANY_ATTEMPT && !isAttempt(change);
                };
        if (done) return this;
        SortedMap<String, String> next = new TreeMap<>(all);
        if (change.step() == Step.REOPENED) {
            next.remove(name(Step.CLOSED, kind));
            next.remove(name(Step.REMOVED, kind));
        } else {
            next.put(name(change.step(), kind), Long.toString(change.number()));
        }
        return new KindMarks(next);
    }

    private boolean isAttempt(Change change) {
        return number(Step.CLOSED, change.kind()).equals(Optional.of(change.number()));
    }

    private Optional<Long> number(Step step, String kind) {
        return Optional.ofNullable(all.get(name(step, kind))).map(Long::valueOf);
    }

    private static String kindIn(String name) {
        return name.substring(name.lastIndexOf(' ') + 1);
    }

    private static String name(Step step, String kind) {
        return PREFIX + step + " " + kind;
    }
}
