package io.ringfence.api.internal.codec;

import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.Rollback;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.types.TypeComparison.Gap;
import io.ringfence.protocol.internal.types.TypeGraph;
import io.ringfence.protocol.internal.types.TypeGraph.Form;
import java.util.ArrayList;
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
    private final SortedMap<String, TypeGate> retiredGates = new TreeMap<>();
    private final TypeShape shape;
    private final boolean followsGroup;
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
        retired.forEach(name -> Rollback.retire(name, defaults));
        this.shape = new TypeShape(walk.graph().text(), defaults);
        this.followsGroup = hasDefaults() || !walk.graph().commandsAndEvents().isEmpty();
        for (String name : retired) retiredGates.put(name, gateOf(name));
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

    /** Whether anything in a group's shape can affect how this release reads. */
    public boolean followsGroup() {
        return followsGroup;
    }

    /** Such as "the class Money", for each part of the types in which no change is noticed. */
    public List<String> withoutShape() {
        return List.copyOf(walk.withoutShape());
    }

    /** What a missing field means to this release, in a group whose newest shape is that one. */
    public MissingFields missingFields(TypeShape stored) {
        Map<MissingFields.Place, String> defaults = new HashMap<>();
        Map<InitialValues.Slot, String> changed = new HashMap<>();
        Map<OmittedFields.Name, String> omitted = new HashMap<>();
        TypeShape active = TypeComparison.activated(shape, stored);
        active.defaults()
                .forEach(
                        (name, json) -> {
                            KotlinField field = walk.kotlinFields().get(name);
                            if (field != null) defaults.put(field.place(), json);
                            ShapeWalk.Initial java = initial.get(name);
                            if (java == null) return;
                            if (isChanged(name, json)) changed.put(java.slot(), json);
                            if (walk.isOfEntities() && !json.startsWith(TypeShape.PRESET)) {
                                omitted.put(
                                        new OmittedFields.Name(java.owner(), java.slot().name()),
                                        json);
                            }
                        });
        return new MissingFields(
                MissingFields.Use.STORED,
                !walk.kotlinFields().isEmpty(),
                Map.copyOf(defaults),
                Map.copyOf(changed),
                Map.copyOf(omitted),
                OriginalRecord.in(walk.graph(), active),
                Rollback.is(shape, stored)
                        ? new LaterNames(TypeComparison.of(stored, shape).gaps())
                        : LaterNames.NONE);
    }

    private boolean isChanged(String field, String stored) {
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

    /** What the events of that shape can contain, and this release has retired. */
    public List<Gap> retiredOfEvents(TypeShape stored) {
        return TypeComparison.of(stored, shape).gaps().stream()
                .filter(gap -> gap.role().equals(EVENTS) && retired.contains(gap.name()))
                .toList();
    }

    /** The retired names that none of those events of this release contains, in order. */
    public List<String> absentFrom(List<?> events) {
        if (retired.isEmpty()) return List.of();
        List<String> absent = new ArrayList<>(retiredGates.size());
        retiredGates.forEach(
                (name, gate) -> {
                    if (events.stream().allMatch(each -> gate.unreadable(EVENTS, each).isEmpty())) {
                        absent.add(name);
                    }
                });
        return absent;
    }

    /** Finds that name in events. It looks at nothing unless this release still has the name. */
    private TypeGate gateOf(String name) {
        List<Gap> gaps = new ArrayList<>();
        for (Map.Entry<String, TypeGraph.Type> owner : walk.graph().types().entrySet()) {
            Form form = owner.getValue().form();
            owner.getValue()
                    .members()
                    .forEach(
                            (member, type) ->
                                    gaps.add(
                                            new Gap(
                                                    EVENTS,
                                                    form,
                                                    owner.getKey(),
                                                    member,
                                                    type,
                                                    Optional.empty())));
        }
        return new TypeGate(walk, gaps.stream().filter(gap -> gap.name().equals(name)).toList());
    }

    /** Why this release must not run in a group with that shape: a sentence for each name. */
    public List<String> refusals(TypeShape stored) {
        return new Refusals(this, walk, sent).of(stored);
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
                        .map(this::fieldOf)
                        .collect(Collectors.toSet());
        if (added.isEmpty()) return Optional.empty();
        return Optional.of(reply -> json.reply().writeWithout(reply, added));
    }

    /** Encodes a state with all fields, except those that this release adds to the active shape. */
    @SuppressWarnings("unchecked") // the caller passes only values of that type
    public JsonEvents<Object> wholeStates(JsonType<?> state, TypeShape active) {
        TypeComparison comparison = TypeComparison.of(shape, active);
        Set<String> known = comparison.counterparts().keySet();
        Set<OmittedFields.Name> added =
                comparison.gaps().stream()
                        .filter(gap -> gap.role().equals(STATE) && gap.form() == Form.RECORD)
                        .filter(gap -> !gap.member().equals(ShapeWalk.AS_TEXT))
                        .filter(gap -> !known.contains(gap.owner() + "." + gap.member()))
                        .map(this::fieldOf)
                        .collect(Collectors.toSet());
        return new JsonEvents<>((JsonType<Object>) state.wholeWithout(added));
    }

    private OmittedFields.Name fieldOf(TypeComparison.Gap gap) {
        return new OmittedFields.Name(walk.classOfRecord(gap.owner()), gap.member());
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
