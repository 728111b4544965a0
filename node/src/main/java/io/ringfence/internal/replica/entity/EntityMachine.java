package io.ringfence.internal.replica.entity;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine.EncodingFailure;
import io.ringfence.api.internal.MachineOfKinds;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.api.internal.codec.KindTypes;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.Addressed;
import io.ringfence.entity.internal.Awaited;
import io.ringfence.entity.internal.EntityQuery;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Idempotent;
import io.ringfence.entity.internal.IfExists;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Kinds;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.RevisedJson;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.EntitySnapshots;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.types.TypeGraph;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Several kinds of entity as one partitioned state machine. Its commands are those of the kinds, a
 * {@link Repair} or an {@link EntityQuery}, and its keys are {@link EntityIds}.
 */
public final class EntityMachine
        implements MachineOfKinds<EntityMap, Object, EntityEvent, EntityReply> {
    /** For the decoded states outside a node. */
    private static final long DECODED_BYTES = 16 << 20;

    private final Kinds kinds;
    private final BooleanSupplier logsAllEvents;

    private final WriteRules revisions;

    private final boolean expectsHistory;
    private final DecodedStates decoded;

    private EntityMachine(
            Kinds kinds,
            BooleanSupplier logsAllEvents,
            WriteRules revisions,
            boolean expectsHistory,
            DecodedStates decoded) {
        this.decoded = decoded;
        this.expectsHistory = expectsHistory;
        this.revisions = revisions;
        this.kinds = kinds;
        this.logsAllEvents = logsAllEvents;
    }

    /** Throws {@link IllegalArgumentException} if the kinds cannot share a group. */
    public static EntityMachine of(List<? extends Entity<?, ?, ?, ?>> kinds) {
        return of(Kinds.of(kinds));
    }

    public static EntityMachine of(Kinds kinds) {
        return new EntityMachine(
                kinds,
                () -> true,
                WriteRules.NONE,
                false,
                new DecodedStates(DECODED_BYTES, DECODED_BYTES));
    }

    /** Empty unless the state machine is that of a group of entities. */
    public static Optional<EntityMachine> in(StateMachine<?, ?, ?> machine) {
        return MachineOfKinds.in(machine).map(EntityMachine.class::cast);
    }

    /**
     * An equal state machine that otherwise logs only published events. The others are only read by
     * the inspector and by histories.
     */
    public EntityMachine loggingAllEventsIf(BooleanSupplier wanted) {
        return new EntityMachine(kinds, wanted, revisions, expectsHistory, decoded);
    }

    /**
     * An equal state machine whose node logs all that a history needs from its first decision on,
     * because its tables are added only after the start.
     */
    public EntityMachine expectingHistory() {
        return new EntityMachine(kinds, logsAllEvents, revisions, true, decoded);
    }

    /** An equal state machine that keeps its decoded states there. */
    public EntityMachine decodingInto(DecodedStates cache) {
        return new EntityMachine(kinds, logsAllEvents, revisions, expectsHistory, cache);
    }

    /** Makes the next use of each state decode its JSON, as after a restart. */
    public void forgetDecodedStates() {
        decoded.clear();
    }

    public boolean expectsHistory() {
        return expectsHistory;
    }

    /** The retentions of the kinds that keep their events. */
    public List<Subscription> retentions() {
        return entities().stream()
                .filter(kind -> kind.retention().compareTo(Duration.ZERO) > 0)
                .map(
                        kind ->
                                Subscription.keeping(
                                        kind.name(),
                                        Math.max(
                                                1,
                                                TimeUnit.MILLISECONDS.convert(kind.retention()))))
                .toList();
    }

    public Kinds kinds() {
        return kinds;
    }

    @Override
    public String key(Object command) {
        return kinds.key(command);
    }

    @Override
    public EntityMap empty() {
        return EntityMap.empty();
    }

    @Override
    public Decision<EntityEvent, EntityReply> decide(
            EntityMap entities, Context context, Object command) {
        if (command instanceof Awaited awaited) return decideAwaited(entities, context, awaited);
        if (command instanceof Idempotent once) return decideOnce(entities, context, once);
        if (command instanceof Repair.Erase erase) {
            return new IdempotentDecision(entities, erase.id(), context.steadyMillis())
                    .erasing(decideRepair(entities, erase));
        }
        if (command instanceof Repair repair) return decideRepair(entities, repair);
        Kind<?, ?, ?, ?> kind = kinds.taking(command);
        try (var entity = loaded(kind, kind.idOf(command), entities, true)) {
            return entity.decide(context, command);
        }
    }

    private <S> LoadedEntity<S, ?, ?, ?> loaded(
            Kind<S, ?, ?, ?> kind, String id, EntityMap entities, boolean deciding) {
        EntityWrite write = new EntityWrite(entities, id);
        boolean logged = logsAllEvents.getAsBoolean() || entities.demand().needsEvents(kind.name());
        DecodedState<S> state =
                new DecodedState<>(decoded, kind, id, write.stored().state(), deciding);
        return new LoadedEntity<>(kinds, kind, write, state, logged, revision(kind));
    }

    private int revision(Kind<?, ?, ?, ?> kind) {
        return revisions.revision(kind);
    }

    private Decision<EntityEvent, EntityReply> decideRepair(EntityMap entities, Repair repair) {
        Kind<?, ?, ?, ?> kind = kinds.ofId(repair.id());
        return new RepairedEntity<>(
                        kind,
                        new EntityWrite(entities, repair.id()),
                        revision(kind),
                        revisions.marks().floor(kind.name()))
                .decide(repair);
    }

    private Decision<EntityEvent, EntityReply> decideOnce(
            EntityMap entities, Context context, Idempotent command) {
        Kind<?, ?, ?, ?> kind = kinds.taking(command.value());
        return new IdempotentDecision(entities, kind.idOf(command.value()), context.steadyMillis())
                .once(kind, command, () -> decide(entities, context, command.value()));
    }

    private Decision<EntityEvent, EntityReply> decideAwaited(
            EntityMap entities, Context context, Awaited command) {
        Decision<EntityEvent, EntityReply> decision = decide(entities, context, command.value());
        if (decision.events().stream().anyMatch(EntityMachine::isChange)) return decision;
        EntityReply both =
                new EntityReply.Unchanged(
                        (EntityReply.Reply) decision.reply(), read(entities, key(command)));
        return decision.effects().persistAll(decision.events(), both);
    }

    /** Whether watches learn of the event. The others only store timers, or an idempotency key. */
    private static boolean isChange(EntityEvent event) {
        return event.write() != EntityEvent.Write.NONE
                && event.write() != EntityEvent.Write.TIMERS
                && event.write() != EntityEvent.Write.SPLICE_TIMERS;
    }

    @Override
    public Decision<EntityEvent, EntityReply> onTimer(
            EntityMap entities, Context context, String timer) {
        String id = EntityIds.ownerOf(timer);
        try (var entity = loaded(kinds.ofId(id), id, entities, true)) {
            return entity.onTimer(context, EntityIds.nameOf(timer));
        }
    }

    @Override
    public EntityMap apply(EntityMap entities, EntityEvent event) {
        return event.applyTo(entities);
    }

    @Override
    public EntityReply query(EntityMap entities, Context context, Object query) {
        if (query instanceof EntityQuery.Read read) return read(entities, read.id());
        Object own = query instanceof IfExists asked ? asked.query() : query;
        Kind<?, ?, ?, ?> kind = kinds.taking(own);
        try (var entity = loaded(kind, kind.idOf(own), entities, false)) {
            return query instanceof IfExists
                    ? entity.queryIfExists(context, own)
                    : entity.query(context, own);
        }
    }

    private EntityReply.State read(EntityMap entities, String id) {
        byte[] json = StoredEntity.of(entities, id).state();
        return kinds.ofId(id).forClient(new EntityReply.State(id, json, false));
    }

    @Override
    public Optional<EntityReply> change(
            EntityMap before, Context context, List<EntityEvent> events, EntityMap after) {
        EntityEvent last = events.get(events.size() - 1);
        boolean deleted = last.write() == EntityEvent.Write.DELETE;
        if (!isChange(last)) return Optional.empty();
        StoredEntity stored =
                last.write().isSplice()
                        ? StoredEntity.of(after, last.id())
                        : StoredEntity.of(last.value());
        return Optional.of(new EntityReply.State(last.id(), stored.state(), deleted));
    }

    @Override
    public Function<EntityReply, Optional<EntityReply>> watched(Object query) {
        if (!(query instanceof EntityQuery.Follow follow)) {
            throw new IllegalArgumentException("use EntityClient.watch to follow an entity");
        }
        return change ->
                change instanceof EntityReply.State state && follow.matches(state.id())
                        ? Optional.of(forWatch(state))
                        : Optional.empty();
    }

    private EntityReply forWatch(EntityReply.State state) {
        try {
            return kinds.ofId(state.id()).forClient(state);
        } catch (IllegalArgumentException e) {
            return Kind.unreadable(state.id(), e);
        }
    }

    @Override
    public int version() {
        return entities().stream().mapToInt(Entity::version).max().orElseThrow();
    }

    @Override
    public Set<String> retired() {
        return entities().stream()
                .flatMap(each -> each.retired().stream())
                .collect(Collectors.toSet());
    }

    @Override
    public Codec<Object, EntityReply> codec() {
        return kinds.codec();
    }

    @Override
    public EventCodec<EntityEvent> events() {
        return EntityEvent.CODEC;
    }

    @Override
    public SnapshotCodec<EntityMap> snapshots() {
        return new EntitySnapshots();
    }

    @Override
    public SortedMap<String, KindTypes<?, ?, ?, ?>> kindTypes() {
        return kinds.types();
    }

    @Override
    public ReleaseTypes types() {
        return ReleaseTypes.ofKinds(kinds.types(), this::part, retired());
    }

    /**
     * Stored states are left out: each was readable by all members when its entry was written. A
     * leader that checks states logs no splices.
     */
    private Optional<KindTypes.Part> part(String role, Object value) {
        if (value instanceof EntityReply.Unchanged both) return part(role, both.reply());
        if (value instanceof EntityReply.Reply reply) {
            return Optional.of(new KindTypes.Part(reply.kind(), reply.value()));
        }
        if (value instanceof EntityEvent event) {
            Kind<?, ?, ?, ?> kind = kinds.ofId(event.id());
            if (role.equals(ReleaseTypes.STATE)) {
                if (!isChange(event) || event.value().length == 0) return Optional.empty();
                RevisedJson state = RevisedJson.of(StoredEntity.of(event.value()).state());
                return Optional.of(
                        new KindTypes.Part(
                                TypeGraph.revision(kind.name(), state.revision()),
                                kind.states().decode(event.id(), state)));
            }
            boolean logged = event.hasEvent() && role.equals(ReleaseTypes.EVENTS);
            return Optional.of(
                    new KindTypes.Part(kind.name(), logged ? kind.event(event.event()) : null));
        }
        return role.equals(ReleaseTypes.COMMANDS)
                ? Optional.of(new KindTypes.Part(kinds.taking(value).name(), value))
                : Optional.empty();
    }

    @Override
    public List<String> problems() {
        return kinds.all().stream().flatMap(kind -> kind.problems().stream()).toList();
    }

    /** Another partition would take the entity for empty. */
    @Override
    public Optional<String> keyOfQuery(Object query) {
        return Optional.of(key(query));
    }

    @Override
    public RuntimeException unsendable(IllegalArgumentException cause) {
        return new EncodingFailure("a command cannot be sent: " + cause.getMessage(), cause);
    }

    @Override
    public <S> EncodedDecision<S> limited(
            S before, EncodedDecision<S> decided, SizeLimits limits, LargeEntities large) {
        Optional<String> closed = revisions.whyClosed(decided);
        if (closed.isPresent()) return EncodedDecision.refused(closed.get(), before);
        return new LargeDecisions(codec(), limits, large).limited(before, decided);
    }

    /**
     * Only events name their entity, so the name gets a slash and the entity's id. A repeated
     * import, erasure or idempotency key stays out of the histories.
     */
    @Override
    public String nameWithoutEvents(String type, Object command, boolean rejected) {
        boolean unnamed =
                command instanceof Repair.Import
                        || command instanceof Repair.Erase
                        || (!rejected && Idempotent.in(command).isPresent());
        return unnamed ? type : type + "/" + key(command);
    }

    @Override
    public Payload published(Payload event) {
        return Payload.wrap(events().encode(events().decode(event.toByteArray()).bare()));
    }

    @Override
    public byte[] addressed(Object message, byte[] encoded) {
        return new Addressed(key(message), encoded).bytes();
    }

    @Override
    public Optional<String> addressee(byte[] stored) {
        return Addressed.of(stored).map(Addressed::id);
    }

    @Override
    public Optional<String> ownerOfTimer(String timer) {
        return Optional.of(EntityIds.ownerOf(timer));
    }

    @Override
    public Optional<String> ownerOfEvent(Payload published) {
        return Optional.of(events().decode(published.toByteArray()).id());
    }

    @Override
    public boolean logsStates() {
        return true;
    }

    @Override
    public void requireReadable(Object event) {
        if (event instanceof EntityEvent e && e.hasEvent()) kinds.ofId(e.id()).event(e.event());
    }

    @Override
    public boolean mayHaveTimers() {
        return kinds.all().stream().anyMatch(Kind::hasTimers);
    }

    @Override
    public EntityMachine with(Supplier<MissingFields> stored) {
        return new EntityMachine(
                kinds.with(stored), logsAllEvents, revisions, expectsHistory, decoded);
    }

    @Override
    public EntityMachine readBy(TypeReaders readers) {
        WriteRules known = WriteRules.of(kinds, readers);
        return new EntityMachine(kinds, logsAllEvents, known, expectsHistory, decoded);
    }

    private List<Entity<?, ?, ?, ?>> entities() {
        return kinds.all().stream().<Entity<?, ?, ?, ?>>map(Kind::entity).toList();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EntityMachine that && entities().equals(that.entities());
    }

    @Override
    public int hashCode() {
        return entities().hashCode();
    }

    @Override
    public String toString() {
        return "the entities " + kinds;
    }
}
