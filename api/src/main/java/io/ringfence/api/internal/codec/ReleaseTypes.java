package io.ringfence.api.internal.codec;

import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.protocol.TypeShape;
import io.ringfence.protocol.types.Absence;
import io.ringfence.protocol.types.TypeComparison;
import io.ringfence.protocol.types.TypeComparison.Gap;
import io.ringfence.protocol.types.TypeComparison.Misread;
import io.ringfence.protocol.types.TypeGraph.Form;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The types of this release, and how they differ from those of another (ADR 0072). Thread-safe. */
public final class ReleaseTypes {
    // The roles of a shape.
    public static final String COMMANDS = "commands";
    public static final String EVENTS = "events";
    public static final String REPLIES = "replies";
    public static final String STATE = "state";
    public static final List<String> ROLES = List.of(STATE, EVENTS, COMMANDS, REPLIES);

    /** Of a state machine whose codecs are all its own. */
    public static final ReleaseTypes NONE = new ReleaseTypes(new ShapeWalk(), Set.of(), List.of());

    private final ShapeWalk walk;
    private final Set<String> retired;
    private final TypeShape shape;
    private final Map<String, ShapeWalk.Initial> initial;

    /** The fields of Kotlin classes in commands. */
    private final Collection<KotlinField> sent;

    private ReleaseTypes(ShapeWalk walk, Set<String> retired, Collection<KotlinField> sent) {
        this.sent = sent;
        this.walk = walk;
        this.retired = Set.copyOf(retired);
        SortedMap<String, String> defaults = new TreeMap<>();
        walk.kotlinFields()
                .forEach(
                        (name, field) ->
                                field.defaultJson().ifPresent(json -> defaults.put(name, json)));
        this.initial = walk.addAbsences();
        initial.forEach(
                (name, field) ->
                        field.value()
                                .json()
                                .ifPresent(json -> defaults.put(name, TypeShape.PRESET + json)));
        this.shape = new TypeShape(walk.graph().text(), defaults);
    }

    /** {@code events} and {@code commands} may be null. */
    public static ReleaseTypes of(
            SnapshotCodec<?> state,
            EventCodec<?> events,
            JsonCommands<?, ?> commands,
            Set<String> retired) {
        ShapeWalk walk = new ShapeWalk();
        SnapshotCodec<?> snapshots =
                state instanceof MappedSnapshots<?, ?> mapped ? mapped.codec() : state;
        if (snapshots instanceof JsonSnapshots<?> json) walk.add(STATE, json.state());
        if (events instanceof JsonEvents<?> json) walk.add(EVENTS, json.event());
        if (commands != null) {
            walk.add(COMMANDS, commands.command());
            walk.add(REPLIES, commands.reply());
        }
        return new ReleaseTypes(
                walk,
                retired,
                commands == null ? List.of() : ShapeWalk.kotlinFieldsOf(commands.command()));
    }

    /**
     * The types of a group of entities.
     *
     * @param parts finds the user's value for a role in a value of the adapter
     */
    public static ReleaseTypes ofKinds(
            SortedMap<String, KindTypes<?, ?, ?, ?>> kinds,
            BiFunction<String, Object, Optional<KindTypes.Part>> parts,
            Set<String> retired) {
        ShapeWalk walk = new ShapeWalk();
        for (String role : ROLES) {
            walk.add(
                    role,
                    kinds,
                    (value, test) ->
                            parts.apply(role, value)
                                    .filter(part -> test.test(part.kind(), part.value()))
                                    .isPresent());
        }
        List<KotlinField> sent =
                kinds.values().stream()
                        .flatMap(kind -> ShapeWalk.kotlinFieldsOf(kind.command()).stream())
                        .toList();
        return new ReleaseTypes(walk, retired, sent);
    }

    /** Whether the defaults that a group has stored can affect how this release reads. */
    public boolean hasDefaults() {
        return !walk.kotlinFields().isEmpty() || !initial.isEmpty();
    }

    /** Such as "the class Money", for each part of the types in which no change is noticed. */
    public List<String> withoutShape() {
        return List.copyOf(walk.withoutShape());
    }

    /** What a missing field means to this release, in a group whose newest shape is that one. */
    public MissingFields missingFields(TypeShape stored) {
        Map<MissingFields.Place, String> defaults = new HashMap<>();
        Map<InitialValues.Slot, String> changed = new HashMap<>();
        TypeComparison.activated(shape, stored)
                .defaults()
                .forEach(
                        (name, json) -> {
                            KotlinField field = walk.kotlinFields().get(name);
                            if (field != null) defaults.put(field.place(), json);
                            if (isChanged(name, json)) changed.put(initial.get(name).slot(), json);
                        });
        return new MissingFields(
                MissingFields.Use.STORED,
                !walk.kotlinFields().isEmpty(),
                Map.copyOf(defaults),
                Map.copyOf(changed));
    }

    private boolean isChanged(String field, String stored) {
        if (!initial.containsKey(field)) return false;
        String own = shape.defaults().get(field);
        return !stored.equals(own) && !(TypeShape.PRESET + stored).equals(own);
    }

    public TypeShape shape() {
        return shape;
    }

    /** The names that this release need not read. */
    public Set<String> retired() {
        return retired;
    }

    /** Whether that shape has a name that this release has retired. */
    public boolean retires(TypeShape stored) {
        return !retired.isEmpty()
                && TypeComparison.of(stored, shape).gaps().stream()
                        .anyMatch(gap -> retired.contains(gap.name()));
    }

    /** Why this release must not run in a group with that shape: a sentence for each name. */
    public List<String> refusals(TypeShape stored) {
        if (shape.hasTypesOf(stored)) return lostDefaults(stored).toList();
        TypeComparison comparison = TypeComparison.of(stored, shape);
        var gaps = comparison.gaps();
        // A class of the state may also be part of a command or an event.
        List<String> permanent = gaps.stream().filter(this::isPermanent).map(Gap::name).toList();
        Stream<String> unreadable =
                gaps.stream()
                        .filter(gap -> isPermanent(gap) || !retired.contains(gap.name()))
                        .map(gap -> refusal(gap, permanent.contains(gap.name())));
        Stream<String> misread = comparison.misread().stream().map(ReleaseTypes::refusal);
        return Stream.of(unreadable, misread, unusableAdditions(stored), lostDefaults(stored))
                .flatMap(all -> all)
                .distinct()
                .toList();
    }

    private Stream<String> unusableAdditions(TypeShape stored) {
        return TypeComparison.of(shape, stored).gaps().stream()
                .filter(gap -> gap.read().isEmpty())
                .flatMap(
                        gap ->
                                whyNotAdded(gap.name()).stream()
                                        .map(why -> "the new field " + gap.name() + " " + why));
    }

    private Optional<String> whyNotAdded(String field) {
        if (initial.containsKey(field)) {
            return initial.get(field)
                    .whyNotConstant()
                    .map(
                            why ->
                                    "has an initial value that is not known to be constant (it "
                                            + why
                                            + "), so older data could be read differently each"
                                            + " time: use a constant, or none");
        }
        return Optional.ofNullable(walk.kotlinFields().get(field))
                .flatMap(KotlinField::whyNotAdded);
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
        Map<MissingFields.Place, String> defaults = missingFields(stored).defaults();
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
        return walk.isOfEntities() && gap.role().equals(STATE);
    }

    private String refusal(Gap gap, boolean permanent) {
        if (gap.isOfEntity()) {
            return gap.subject()
                    + " was removed or renamed: keep a kind with that name() in the group, because"
                    + " idle entities may have it";
        }
        String retire =
                permanent
                        ? ". It cannot be retired, because an idle entity may contain it"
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

    /** What this release can write only once its shape has replaced that one. */
    public List<String> additions(TypeShape stored) {
        return TypeComparison.of(shape, stored).gaps().stream()
                .filter(gap -> !gap.member().equals(ShapeWalk.AS_TEXT) && !TypeGate.isIgnored(gap))
                .map(TypeGate::describe)
                .distinct()
                .toList();
    }

    /**
     * Encodes a reply as every release does that reads the active shape, so without the fields that
     * this release adds. Empty if the codec does that itself.
     */
    public <R> Optional<Function<R, byte[]>> commonReplies(Codec<?, R> codec, TypeShape active) {
        if (active.isEmpty() || !(codec instanceof JsonCommands<?, R> json)) {
            return Optional.empty();
        }
        Set<OmittedFields.Name> added =
                TypeComparison.of(shape, active).gaps().stream()
                        .filter(TypeGate::isIgnored)
                        .map(
                                gap ->
                                        new OmittedFields.Name(
                                                walk.classOfRecord(gap.owner()), gap.member()))
                        .collect(Collectors.toSet());
        if (added.isEmpty()) return Optional.empty();
        return Optional.of(reply -> json.reply().writeWithout(reply, added));
    }

    /** Finds the values of this release that one of those shapes cannot read. */
    public TypeGate gate(List<TypeShape> readers) {
        return new TypeGate(
                walk,
                readers.stream()
                        .flatMap(each -> TypeComparison.of(shape, each).gaps().stream())
                        .toList());
    }
}
