package io.ringfence.testkit;

import static io.ringfence.testkit.CorpusClass.ADDED;
import static io.ringfence.testkit.CorpusClass.BASE;
import static io.ringfence.testkit.CorpusClass.INITIAL;

import io.ringfence.testkit.CorpusClass.Field;
import io.ringfence.testkit.CorpusClass.FieldType;
import java.util.List;
import java.util.Optional;

/** The changes of the {@link ChangeTable} and those of defaults, as the releases of one class. */
enum CorpusChange {
    FIELD_ADDED(BASE, BASE.with(new Field("remark", FieldType.TEXT))),
    FIELD_WIDENED(BASE, BASE.with(new Field("pieces", FieldType.LONG))),
    FIELD_REMOVED(BASE.with(new Field("remark", FieldType.TEXT)), BASE),
    FIELD_RENAMED(BASE, BASE.without("pieces").with(new Field("count", FieldType.INT))),
    FIELD_RENAMED_IN_CODE(BASE, BASE.with(new Field("count", "pieces", FieldType.INT, null))),
    FIELD_RETYPED(BASE, BASE.with(new Field("pieces", FieldType.TEXT))),
    KIND_ADDED(BASE.withKinds("Open"), BASE),
    KIND_REMOVED(BASE, BASE.withKinds("Open")),
    CONSTANT_ADDED(BASE.withConstants("RED"), BASE),
    CONSTANT_REMOVED(BASE, BASE.withConstants("RED")),
    ADDED_WITH_DEFAULTS_THAT_CHANGE_LATER(
            BASE,
            ADDED,
            ADDED.with(
                    new Field("remark", FieldType.TEXT),
                    new Field("limit", FieldType.INT, 7),
                    new Field("channel", FieldType.TEXT, "app"),
                    new Field("regions", FieldType.LIST, List.of("us")))),
    ADDED_WITH_CLOCK(BASE, BASE.with(new Field("at", FieldType.LONG, CorpusClass.CLOCK))),
    DEFAULTS_GIVEN(BASE, INITIAL),
    DEFAULTS_CHANGED(
            INITIAL,
            INITIAL.with(
                    new Field("pieces", FieldType.INT, 60),
                    new Field("note", FieldType.TEXT, "AGAIN"),
                    new Field("tags", FieldType.LIST, List.of("old")))),
    DEFAULTS_REMOVED(INITIAL, BASE),
    ADDED_WITHOUT_DEFAULT(BASE, BASE.with(new Field("owner", FieldType.NON_NULL_TEXT))),
    MADE_NULLABLE(BASE.with(new Field("note", FieldType.NON_NULL_TEXT)), BASE),
    MADE_NON_NULL(BASE, BASE.with(new Field("note", FieldType.NON_NULL_TEXT))),
    /** The first release has a plain class of the same language. */
    TOOL_ADOPTED(BASE, BASE),
    TOOL_ADOPTED_WITH_DEFAULTS(INITIAL, INITIAL);

    final List<CorpusClass> releases;

    CorpusChange(CorpusClass... releases) {
        this.releases = List.of(releases);
    }

    boolean adoptsTool() {
        return this == TOOL_ADOPTED || this == TOOL_ADOPTED_WITH_DEFAULTS;
    }

    /** What the refusal of the second release has to say; empty if that release has to start. */
    Optional<String> cause(CorpusStyle style) {
        boolean java = !style.isKotlin();
        return Optional.ofNullable(
                switch (this) {
                    case FIELD_REMOVED -> "Stored.remark was removed or renamed";
                    case FIELD_RENAMED -> "Stored.pieces was removed or renamed";
                    case FIELD_RETYPED -> "Stored.pieces was changed from int to java.lang.String";
                    case KIND_REMOVED -> "Stage.Closed was removed or renamed";
                    case CONSTANT_REMOVED -> "Color.BLUE was removed or renamed";
                    case ADDED_WITH_CLOCK ->
                            "Stored.at has "
                                    + (java ? "an initial value" : "a default")
                                    + " that is not known to be constant (it calls"
                                    + " java.lang.System.currentTimeMillis)";
                    case DEFAULTS_GIVEN ->
                            java ? "Stored.pieces has gained an initial value" : null;
                    case DEFAULTS_REMOVED ->
                            java ? "Stored.pieces has lost its initial value" : null;
                    case ADDED_WITHOUT_DEFAULT -> "Stored.owner is not nullable and has no default";
                    case MADE_NON_NULL -> "Stored.note is no longer nullable";
                    default -> null;
                });
    }
}
