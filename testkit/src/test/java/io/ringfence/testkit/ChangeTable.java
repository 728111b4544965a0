package io.ringfence.testkit;

import static io.ringfence.testkit.ChangeTable.Expected.REFUSED;
import static io.ringfence.testkit.ChangeTable.Expected.WAITS;
import static io.ringfence.testkit.ChangeTable.Expected.WORKS;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What happens if a release changes a type, for each change in each place. */
final class ChangeTable {
    static final List<Row> ROWS = new ArrayList<>();

    static {
        // The results in a command, an event, a reply, a message and the state.
        line(Change.FIELD_ADDED, WAITS, WAITS, WORKS, WAITS, WAITS);
        line(Change.FIELD_WIDENED, WAITS, WAITS, WAITS, WAITS, WAITS);
        line(Change.FIELD_REMOVED, REFUSED, REFUSED, REFUSED, REFUSED, REFUSED);
        line(Change.FIELD_RENAMED, REFUSED, REFUSED, REFUSED, REFUSED, REFUSED);
        line(Change.FIELD_RENAMED_IN_CODE, WORKS, WORKS, WORKS, WORKS, WORKS);
        line(Change.FIELD_RETYPED, REFUSED, REFUSED, REFUSED, REFUSED, REFUSED);
        line(Change.KIND_ADDED, WAITS, WAITS, WAITS, WAITS, WAITS);
        line(Change.KIND_REMOVED, REFUSED, REFUSED, REFUSED, REFUSED, REFUSED);
        line(Change.CONSTANT_ADDED, WAITS, WAITS, WAITS, WAITS, WAITS);
        line(Change.CONSTANT_REMOVED, REFUSED, REFUSED, REFUSED, REFUSED, REFUSED);
    }

    enum Expected {
        WORKS,
        WAITS,
        REFUSED
    }

    enum Place {
        COMMAND,
        EVENT,
        REPLY,
        MESSAGE,
        STATE
    }

    /** The source of a type named {@code $}, and an expression for the value that is used. */
    enum Type {
        PIECES("record $(int pieces) {}", "new $(4)"),
        NOTE("record $(int pieces, String note) {}", "new $(4, \"gift\")"),
        LONG("record $(long pieces) {}", "new $(1L << 40)"),
        COUNT("record $(int count) {}", "new $(4)"),
        ANNOTATED("record $(@JsonProperty(\"pieces\") int count) {}", "new $(4)"),
        TEXT("record $(String pieces) {}", "new $(\"four\")"),
        OPEN("sealed interface $ { record Open() implements $ {} }", "new $.Open()"),
        CLOSED(
                "sealed interface $ { record Open() implements $ {} record Closed() implements $ {}"
                        + " }",
                "new $.Closed()"),
        RED("enum $ { RED }", "$.RED"),
        BLUE("enum $ { RED, BLUE }", "$.BLUE");

        final String source;
        final String value;

        Type(String source, String value) {
            this.source = source;
            this.value = value;
        }
    }

    enum Change {
        FIELD_ADDED(Type.PIECES, Type.NOTE, "the field $.note"),
        FIELD_WIDENED(Type.PIECES, Type.LONG, "the field $.pieces"),
        FIELD_REMOVED(Type.NOTE, Type.PIECES, "the field $.note"),
        FIELD_RENAMED(Type.PIECES, Type.COUNT, "the field $.pieces"),
        FIELD_RENAMED_IN_CODE(Type.PIECES, Type.ANNOTATED, "$"),
        FIELD_RETYPED(Type.PIECES, Type.TEXT, "the field $.pieces"),
        KIND_ADDED(Type.OPEN, Type.CLOSED, "the kind $.Closed"),
        KIND_REMOVED(Type.CLOSED, Type.OPEN, "the kind $.Closed"),
        CONSTANT_ADDED(Type.RED, Type.BLUE, "the constant $.BLUE"),
        CONSTANT_REMOVED(Type.BLUE, Type.RED, "the constant $.BLUE");

        final Type before;
        final Type after;
        final String subject;

        Change(Type before, Type after, String subject) {
            this.before = before;
            this.after = after;
            this.subject = subject;
        }
    }

    /** Each row has a type of its own, so one release can make the changes of many rows. */
    record Row(Change change, Place place, Expected expected) {
        /** Of its type, such as {@code EVENT_FIELD_ADDED}. */
        String name() {
            return place + "_" + change;
        }

        /** Of the field that has its type. */
        String field() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** What a message has to name. */
        String subject() {
            return change.subject.replace("$", name());
        }

        /** A new value reaches the state only through a new field of an event. */
        boolean hasFlag() {
            return place == Place.STATE && expected == WAITS;
        }

        @Override
        public String toString() {
            return name() + " " + expected;
        }
    }

    private ChangeTable() {}

    private static void line(Change change, Expected... results) {
        Place[] places = Place.values();
        for (int i = 0; i < places.length; i++) ROWS.add(new Row(change, places[i], results[i]));
    }

    static List<Row> rows(Expected... results) {
        return ROWS.stream().filter(row -> List.of(results).contains(row.expected())).toList();
    }

    static Row row(Change change, Place place) {
        return ROWS.stream()
                .filter(row -> row.change() == change && row.place() == place)
                .findFirst()
                .orElseThrow();
    }
}
