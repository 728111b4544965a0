package io.ringfence.api.internal.codec;

import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.Absence;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.types.Rollback;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.types.TypeComparison.Gap;
import io.ringfence.protocol.internal.types.TypeComparison.Misread;
import io.ringfence.protocol.internal.types.TypeGraph;
import io.ringfence.protocol.internal.types.TypeGraph.Form;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says why a release must not run in a group, and what to do (ADR 0072).
 *
 * @param sent the fields of Kotlin classes in commands
 */
record Refusals(ReleaseTypes release, ShapeWalk walk, Collection<KotlinField> sent) {
    List<String> of(TypeShape stored) {
        TypeShape shape = release.shape();
        if (shape.hasTypesOf(stored)) return lostDefaults(stored).toList();
        List<String> behind = behindRewrites(stored);
        // The classes of different revisions differ in their fields too, which would only confuse.
        if (!behind.isEmpty()) return behind;
        TypeComparison comparison = TypeComparison.of(stored, shape);
        Stream<String> unreadable =
                Rollback.is(shape, stored) ? ofRollback(comparison) : ofLosses(comparison);
        Stream<String> misread = comparison.misread().stream().map(Refusals::refusal);
        return Stream.of(
                        unreadable,
                        misread,
                        unusableAdditions(stored),
                        lostDefaults(stored),
                        ambiguousSubtypes(stored))
                .flatMap(all -> all)
                .distinct()
                .toList();
    }

    /** After a rewrite has started, a release without its revision could serve no entity. */
    private List<String> behindRewrites(TypeShape stored) {
        KindMarks marks = KindMarks.of(stored);
        List<String> reasons = new ArrayList<>();
        for (String kind : TypeGraph.parse(stored.text()).kinds()) {
            int floor = marks.floor(kind);
            List<Integer> own = walk.graph().revisions(kind);
            if (own.isEmpty() || Collections.max(own) >= floor) continue;
            reasons.add(
                    ("ringfence rewrite has converted the states of %s to revision %d, which this"
                                    + " release lacks. A revision keeps its number: to drop the"
                                    + " earlier steps, return Migration.from(%2$d, State.class)"
                                    + " from migration()")
                            .formatted(kind, floor));
        }
        return reasons;
    }

    private Stream<String> ofLosses(TypeComparison comparison) {
        var gaps = comparison.gaps();
        // A class of the state may also be part of a command or an event.
        List<String> permanent = gaps.stream().filter(this::isPermanent).map(Gap::name).toList();
        return Stream.concat(
                gaps.stream()
                        .filter(gap -> isPermanent(gap) || !release.retired().contains(gap.name()))
                        .map(gap -> refusal(gap, permanent.contains(gap.name()))),
                comparison.unsealed().stream()
                        .map(
                                name ->
                                        "the sealed type of "
                                                + name
                                                + " was removed: keep that type"));
    }

    /** The replicas of entities decode nothing, but those of other groups decode the whole log. */
    private Stream<String> ofRollback(TypeComparison comparison) {
        String later =
                comparison.gaps().stream()
                        .filter(gap -> !walk.isOfEntities() || mayBeMisread(gap))
                        .map(TypeGate::describe)
                        .distinct()
                        .collect(Collectors.joining(", "));
        if (later.isEmpty()) return Stream.empty();
        return Stream.of(
                "this is a rollback, but the group has activated a later release, which has "
                        + later
                        + ". Start the later release again. To undo its behavior, deploy the"
                        + " earlier rules with the later types. To remove a name on purpose, follow"
                        + " \"Retiring a name\" in docs/use/releases.md");
    }

    /** Jackson converts between many types, and reads the numbers up to 255 as bytes. */
    private static boolean mayBeMisread(Gap gap) {
        return gap.read().isPresent() && !gap.isOfNull() && !gap.fits(Short.MAX_VALUE);
    }

    /** The first name in the JSON tells an {@link OriginalRecord} from the other subtypes. */
    private Stream<String> ambiguousSubtypes(TypeShape stored) {
        TypeGraph graph = walk.graph();
        return release.missingFields(stored).originals().entrySet().stream()
                .filter(place -> place.getValue().joined())
                .flatMap(
                        place ->
                                graph
                                        .types()
                                        .get(graph.commandsAndEvents().get(place.getKey()))
                                        .members()
                                        .keySet()
                                        .stream()
                                        .filter(place.getValue().fields()::contains)
                                        .map(
                                                name ->
                                                        "the kind "
                                                                + name
                                                                + " is named like a field of "
                                                                + place.getValue().name()
                                                                + ": rename the one that is new"));
    }

    private Stream<String> unusableAdditions(TypeShape stored) {
        return TypeComparison.of(release.shape(), stored).gaps().stream()
                .filter(gap -> gap.read().isEmpty())
                .flatMap(
                        gap ->
                                whyNotAdded(gap).stream()
                                        .map(why -> "the new field " + gap.name() + " " + why));
    }

    private Optional<String> whyNotAdded(Gap field) {
        return walk.whyNotConstant(field.owner(), field.member())
                .map(
                        why ->
                                "has an initial value that is not known to be constant (it "
                                        + why
                                        + "), so older data could be read differently each"
                                        + " time: use a constant, or none")
                .or(
                        () ->
                                Optional.ofNullable(walk.kotlinFields().get(field.name()))
                                        .flatMap(KotlinField::whyNotAdded));
    }

    private static String refusal(Misread field) {
        String name = "the field " + field.name();
        if (field.read() == Absence.INITIAL) {
            return name
                    + " has gained an initial value, a builder's default or a substitute in a"
                    + " constructor, which would replace a stored null, 0, false or empty value:"
                    + " remove it, and set that value where your code creates the object";
        }
        if (field.written() == Absence.INITIAL) {
            return name
                    + " has lost its initial value or default, by which the group reads data that"
                    + " lacks the field: keep one other than null, 0, false or empty";
        }
        return field.read() == Absence.NULL
                ? name + " would be null where stored data has it empty: make it empty initially"
                : name
                        + " would be empty where stored data has null: keep it a field of a class"
                        + " that leaves it null";
    }

    /** A client would leave out a 0 that the group reads as the stored default. */
    private Stream<String> lostDefaults(TypeShape stored) {
        Map<MissingFields.Place, String> defaults = release.missingFields(stored).defaults();
        return sent.stream()
                .filter(field -> defaults.containsKey(field.place()) && field.isOmittedByClients())
                .map(
                        field ->
                                "the field "
                                        + field.owner().getBeanClass().getSimpleName()
                                        + "."
                                        + field.property().field().getName()
                                        + " of a command has lost its default, by which the group"
                                        + " reads commands that lack it: keep a default other than"
                                        + " null, 0, false or empty");
    }

    /** No snapshot rewrites an idle entity, so its state may have any earlier shape. */
    private boolean isPermanent(Gap gap) {
        return walk.isOfEntities() && gap.role().equals(ReleaseTypes.STATE);
    }

    private String ofEntity(Gap gap) {
        String kind = TypeGraph.kindOf(gap.member());
        int revision = TypeGraph.revisionOf(gap.member());
        List<Integer> own = walk.graph().revisions(kind);
        if (own.isEmpty()) {
            return ("the kind of entity %1$s was removed or renamed: keep a kind with that name()"
                            + " in the group, because idle entities may have it. To remove an empty"
                            + " kind, first run ringfence rewrite %1$s --remove under a release"
                            + " that has it")
                    .formatted(kind);
        }
        String removed =
                ("revision %d of the state of %s was removed: keep its step in migration(), because"
                                + " idle entities may have it. ")
                        .formatted(revision, kind);
        return removed
                + (revision < own.get(0)
                                ? "To drop that step, first run ringfence rewrite %s under a"
                                        + " release that has it"
                                : "Only the steps before the last can be dropped, after ringfence"
                                        + " rewrite %s")
                        .formatted(kind);
    }

    private String refusal(Gap gap, boolean permanent) {
        if (gap.isOfEntity()) return ofEntity(gap);
        String retire =
                permanent
                        ? ". It cannot be retired, because an idle entity may contain it. To"
                                + " restructure the state, keep the former class, and add a step to"
                                + " migration()"
                        : ". If no stored data contains it any more, list \""
                                + gap.name()
                                + "\" in retired()";
        if (gap.member().equals(ShapeWalk.AS_TEXT)) {
            return gap.owner()
                    + " is the key of a map, and has lost its constructor that takes a String: keep"
                    + " that constructor"
                    + retire;
        }
        if (gap.isOfNull()) {
            return gap.subject()
                    + " is no longer nullable: keep it nullable"
                    + retire.replace("contains it", "has a null in it");
        }
        if (gap.read().isPresent()) {
            return ("%s was changed from %s to %s: keep its type, and add the new type under"
                            + " another name%s")
                    .formatted(gap.subject(), gap.written(), gap.read().get(), retire);
        }
        String keep =
                gap.form() == Form.CHOICE
                        ? "keep a class with that name"
                        : "keep it, or keep its name in the JSON with @JsonProperty";
        return gap.subject() + " was removed or renamed: " + keep + retire;
    }
}
