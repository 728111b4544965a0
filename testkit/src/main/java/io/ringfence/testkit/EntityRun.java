package io.ringfence.testkit;

import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.EntityQuery;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Idempotent;
import io.ringfence.entity.internal.IfExists;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.delivery.EntityOutboxes;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.EntityRange;
import io.ringfence.internal.replica.entity.StoredEntity;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.outbox.EntityOutbox;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Runs several kinds of {@link Entity} in a unit test, without a cluster or a database. A command
 * that an entity sends stays in flight until the test delivers it:
 *
 * <pre>{@code
 * EntityRun bank = MachineRun.entities(new Account(), new Transfer());
 * bank.submit(Transfer.class, new Start("t1", "ann", "bob", 10));
 * bank.deliverAll();
 * assertEquals(10, bank.state(Account.class, "bob").cents());
 * }</pre>
 *
 * <p>All values pass through their JSON. Messages between two entities keep their order, and others
 * may overtake each other. An exception from an entity propagates to the caller and changes
 * nothing. A message that throws is parked, as in a {@link PartitionedRun}. Not thread-safe.
 */
public final class EntityRun {
    /** Enough that most messages can overtake each other. */
    static final int PARTITIONS = 16;

    private final EntityMachine machine;
    private final PartitionedRun<EntityMap, Object, EntityEvent, EntityReply> run;

    EntityRun(
            EntityMachine machine,
            PartitionedRun<EntityMap, Object, EntityEvent, EntityReply> run) {
        this.machine = machine;
        this.run = run;
    }

    /** Chooses another order of delivery. The same seed gives the same order. */
    public EntityRun reorder(long seed) {
        run.reorder(seed);
        return this;
    }

    /** See {@link MachineRun#atVersion}. */
    public EntityRun atVersion(int active) {
        run.partitions().forEach(each -> each.atVersion(active));
        return this;
    }

    /** Lets the entity of the command's key decide on it, and returns the reply. */
    public <S, C, E, R> R submit(Class<? extends Entity<S, C, E, R>> kind, C command) {
        return submit(kind, command, Map.of());
    }

    /** Like {@link #submit(Class, Object)}, with metadata for the context and the outboxes. */
    public <S, C, E, R> R submit(
            Class<? extends Entity<S, C, E, R>> kind, C command, Map<String, String> metadata) {
        String id = id(kind, kind(kind).entity().key(command));
        return value(run.forKey(id).submit(command, metadata));
    }

    /**
     * Like {@link #submit(Class, Object)}, but a repeat gets the first reply, until {@link
     * #advance} has passed the kind's {@link Entity#idempotencyWindow}.
     *
     * @throws IllegalArgumentException if the entity got that key with another command
     */
    public <S, C, E, R> R submit(
            Class<? extends Entity<S, C, E, R>> kind, C command, String idempotencyKey) {
        String id = id(kind, kind(kind).entity().key(command));
        return value(run.forKey(id).submit(Idempotent.of(command, idempotencyKey)));
    }

    /** See {@link io.ringfence.entity.EntityClient#query}. */
    public <S, C, E, R> R query(Class<? extends Entity<S, C, E, R>> kind, C query) {
        return value(replyTo(kind, query, query));
    }

    /** See {@link io.ringfence.entity.EntityClient#queryIfExists}. */
    public <S, C, E, R> Optional<R> queryIfExists(
            Class<? extends Entity<S, C, E, R>> kind, C query) {
        EntityReply reply = replyTo(kind, query, new IfExists(query));
        return reply instanceof EntityReply.State ? Optional.empty() : Optional.of(value(reply));
    }

    private <S, C, E, R> EntityReply replyTo(
            Class<? extends Entity<S, C, E, R>> kind, C query, Object request) {
        EntityReply reply = run.forKey(id(kind, kind(kind).entity().key(query))).query(request);
        return machine.codec().decodeReply(machine.codec().encodeReply(reply));
    }

    // The codec of the request's kind has read the reply.
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <R> R value(EntityReply reply) {
        return (R) ((EntityReply.Reply) reply).value();
    }

    /** See {@link io.ringfence.entity.EntityClient#find}. */
    public <S, C, E, R> Optional<S> find(Class<? extends Entity<S, C, E, R>> kind, String key) {
        String id = id(kind, key);
        byte[] stored = StoredEntity.of(run.forKey(id).state().get(id)).state();
        return stored.length == 0 ? Optional.empty() : Optional.of(kind(kind).state(id, stored));
    }

    /** The state of an entity, which is {@link Entity#empty} if it does not exist. */
    public <S, C, E, R> S state(Class<? extends Entity<S, C, E, R>> kind, String key) {
        String id = id(kind, key);
        return kind(kind).state(id, StoredEntity.of(run.forKey(id).state().get(id)).state());
    }

    /** The states of that kind by key, of all entities that have events and are not deleted. */
    public <S, C, E, R> SortedMap<String, S> states(Class<? extends Entity<S, C, E, R>> kind) {
        return states(kind(kind));
    }

    /** One page of {@link #states}, like {@link io.ringfence.entity.EntityClient#scan}. */
    public <S, C, E, R> SortedMap<String, S> scan(
            Class<? extends Entity<S, C, E, R>> kind, String prefix, String after, int limit) {
        EntityQuery.Scan.check(kind(kind).name(), prefix, after, limit);
        return scan(kind(kind), prefix, after, limit);
    }

    /** The number of entities whose keys start with the prefix. */
    public <S, C, E, R> long count(Class<? extends Entity<S, C, E, R>> kind, String prefix) {
        return scan(kind, prefix, "", Integer.MAX_VALUE).size();
    }

    <S> SortedMap<String, S> states(Kind<S, ?, ?, ?> kind) {
        return scan(kind, "", "", Integer.MAX_VALUE);
    }

    private <S> SortedMap<String, S> scan(
            Kind<S, ?, ?, ?> kind, String prefix, String after, int limit) {
        TreeMap<String, S> states = new TreeMap<>();
        for (EntityMap partition : run.states()) {
            EntityRange range = new EntityRange(List.of(), true, after);
            for (int left = limit; left > 0 && range.more(); left -= range.items().size()) {
                range =
                        EntityRange.read(
                                partition,
                                kind.name(),
                                prefix,
                                range.lastKey(),
                                left,
                                Integer.MAX_VALUE);
                for (EntityRange.Item each : range.items()) {
                    states.put(
                            each.key(),
                            kind.state(EntityIds.of(kind.name(), each.key()), each.state()));
                }
            }
        }
        while (states.size() > limit) states.pollLastEntry();
        return Collections.unmodifiableSortedMap(states);
    }

    /** All events of an entity so far, in order. */
    public <S, C, E, R> List<E> events(Class<? extends Entity<S, C, E, R>> kind, String key) {
        String id = id(kind, key);
        return run.forKey(id).events().stream()
                .filter(each -> each.hasEvent() && each.id().equals(id))
                .map(each -> kind(kind).event(each.event()))
                .toList();
    }

    /** The time of each timer of an entity by its name, in the order in which they fire. */
    public <S, C, E, R> Map<String, Instant> timers(
            Class<? extends Entity<S, C, E, R>> kind, String key) {
        String id = id(kind, key);
        Map<String, Instant> timers = new LinkedHashMap<>();
        for (Map.Entry<String, Instant> each : run.forKey(id).timers().entrySet()) {
            if (!EntityIds.ownerOf(each.getKey()).equals(id)) continue;
            timers.put(EntityIds.nameOf(each.getKey()), each.getValue());
        }
        return Collections.unmodifiableMap(timers);
    }

    /**
     * All events of that type that were published to the outbox so far, delivered or not. As in a
     * cluster, only those of the same entity are in order.
     */
    public <E> List<E> published(String outbox, Class<E> type) {
        return run.partitions().stream()
                .flatMap(each -> each.published(outbox).stream())
                .map(each -> machine.kinds().ofId(each.id()).event(each.event()))
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /**
     * See {@link MachineRun#deliver}. A command that the handler returns may stay in flight. An
     * outbox with {@code fromNow} or {@code fromOldest} gets all events since the start of the run.
     * An entity that is created again continues its sequence numbers, as in a kind with a consumer.
     *
     * @throws Exception what the handler throws
     */
    public void deliver(EntityOutbox<?> outbox) throws Exception {
        var stored = EntityOutboxes.of(outbox, machine);
        for (var partition : run.partitions()) {
            if (EntityOutboxes.subscription(stored).isPresent()) partition.consume(stored);
            else partition.deliver(stored);
        }
    }

    /** Advances the clock, and fires each timer at its own time. Delivers nothing. */
    public void advance(Duration time) {
        run.advance(time);
    }

    /**
     * Drops the large states that are kept decoded between commands, as a restart does, and reads
     * every state from its JSON. Timers, messages, outboxes, sequence numbers and idempotency keys
     * stay. So do the instances of the kinds.
     *
     * @throws IllegalArgumentException if a state cannot be read
     */
    public EntityRun restart() {
        machine.forgetDecodedStates();
        for (Kind<?, ?, ?, ?> kind : machine.kinds().all()) states(kind);
        return this;
    }

    public Instant now() {
        return run.partitions().get(0).now();
    }

    /** The commands that were sent and not delivered. */
    public List<Object> inFlight() {
        return run.inFlight();
    }

    /** Delivers one message, and returns it; empty if none is in flight. */
    public Optional<Object> deliverOne() {
        return run.deliverOne();
    }

    /**
     * Delivers messages, and those that they cause, until none is in flight.
     *
     * @throws IllegalStateException if they do not end
     */
    public void deliverAll() {
        run.deliverAll();
    }

    private <S, C, E, R> String id(Class<? extends Entity<S, C, E, R>> kind, String key) {
        return EntityIds.of(kind(kind).name(), key);
    }

    private <S, C, E, R> Kind<S, C, E, R> kind(Class<? extends Entity<S, C, E, R>> type) {
        Optional<Kind<S, C, E, R>> kind = machine.kinds().ofClass(type);
        if (kind.isPresent()) return kind.get();
        throw new IllegalArgumentException(
                "add "
                        + type.getName()
                        + " to the kinds of this test, which are "
                        + machine.kinds());
    }
}
