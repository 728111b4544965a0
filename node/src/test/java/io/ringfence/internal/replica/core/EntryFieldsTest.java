package io.ringfence.internal.replica.core;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.persistence.internal.codec.EntryCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;
import org.pcollections.TreePMap;

/** Changes each field of each kind of entry, nested fields too. Reflection finds a new field. */
class EntryFieldsTest {
    /** Longer than the fixed part of any size, with three bytes for each character. */
    private static final String LONG = "€".repeat(400);

    private static final EntryId ID = EntryId.of(1, 2);
    private static final Payload BYTES = Payload.utf8("a");
    private static final InSession SESSION = new InSession(ID, 5, 2);
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final Incarnation LIFE = Incarnation.first("n");
    private static final EventId EVENT = new EventId(ID, 0);
    private static final DeadLetter.Cause CAUSE = new DeadLetter.Cause(1, "e");

    private static final FeedChange.Append APPEND =
            new FeedChange.Append(1, 1L << 40, 1L << 50, 2, 300);
    private static final Subscription KEPT = Subscription.keeping("k", 1);
    private static final OutboxEvent TAKEN = new OutboxEvent(EVENT, 1, BYTES, 1, Metadata.NONE);

    /** "command", "decision" and "retry" have the direct encoding until a field changes. */
    private static final Map<String, Content> SAMPLES =
            Map.ofEntries(
                    entry("noOp", new Content.NoOp()),
                    entry("command", new Content.Command(BYTES)),
                    entry("inSession", new Content.Command(BYTES, Optional.of(SESSION))),
                    entry("decision", decision(Optional.empty())),
                    entry("retry", decision(Optional.of(SESSION))),
                    entry("delivery", withEffects(new Acknowledgement("o", EVENT))),
                    entry("death", withEffects(Acknowledgement.dead("o", EVENT, CAUSE))),
                    entry("open", new Content.OpenSession(new SessionLimits(1, 2, 3, 4), false)),
                    entry("close", new Content.CloseSession(ID)),
                    entry("release", new Content.VersionRaised(1, 4, false, new TypeShape("t"))),
                    entry("step", new Content.ClockStep(1)),
                    entry("marker", new Content.SnapshotMarker()),
                    entry("readmission", new Content.Readmitted(R1, LIFE)),
                    entry("change", new Content.MembersChanged(jointMembers())));

    /** Those of data format 6. "records" has the direct encoding. */
    private static final Map<String, Content> FEED_SAMPLES =
            Map.of(
                    "records", fed(EntryEffects.NONE, List.of()),
                    "subscription", fed(EntryEffects.NONE, List.of(KEPT)),
                    "take", fed(taking(), List.of()));

    /** What is put into an optional, a list or a map, or replaces a value without fields. */
    private static final Map<Type, Object> VALUES =
            Map.ofEntries(
                    entry(String.class, LONG),
                    entry(Payload.class, Payload.utf8(LONG)),
                    entry(ReplicaId.class, ReplicaId.of("r".repeat(64))),
                    entry(Incarnation.class, LIFE),
                    entry(Members.Aim.class, Members.Aim.NONE),
                    entry(InSession.class, SESSION),
                    entry(EntryId.class, ID),
                    entry(FeedChange.Append.class, APPEND),
                    entry(Subscription.class, KEPT),
                    entry(OutboxEvent.class, TAKEN),
                    entry(Acknowledgement.class, new Acknowledgement(LONG, EVENT)),
                    entry(ScheduledTimer.class, new ScheduledTimer(LONG, 1)),
                    entry(Sent.class, Sent.to(1, BYTES)));

    /** Changes that result in an entry which no leader appends. */
    private static final Set<String> IMPOSSIBLE =
            Set.of(
                    // A rejection has no effects.
                    "delivery.refusal",
                    "death.refusal",
                    "take.refusal",
                    "records.refusal",
                    "subscription.refusal",
                    // Only a decision that publishes has an origin.
                    "decision.effects.origin",
                    "retry.effects.origin",
                    "records.effects.origin",
                    "subscription.effects.origin",
                    "take.effects.origin",
                    // Only an entry with records has their origin.
                    "decision.feed.origin",
                    "retry.feed.origin",
                    "delivery.feed.origin",
                    "death.feed.origin",
                    // Only a dead letter has a cause, and no read model has written it.
                    "delivery.effects.acknowledged.cause.attempts",
                    "delivery.effects.acknowledged.cause.error",
                    "death.effects.acknowledged.written",
                    "take.effects.acknowledged.written",
                    // A taken event is at the place where it was published.
                    "take.effects.acknowledged.detail.events.stampMillis",
                    "take.effects.acknowledged.detail.events.firstStampMillis",
                    // A message is parked at its first attempt.
                    "delivery.effects.sent.failure.attempts",
                    "death.effects.sent.failure.attempts");

    /** The replicas of different releases compare it. */
    @Test
    void theDigestOfGivenEntriesNeverChanges() {
        AppliedDigest digest = new AppliedDigest();
        new TreeMap<>(SAMPLES).values().forEach(each -> digest.add(Entry.of(ID, 3, each)));
        digest.add(Entry.of(ID, 3, new Content.SnapshotMarker(ID.index())));
        for (int bytes = 0; bytes < 1_100; bytes++) {
            Payload part = Payload.utf8("x".repeat(bytes));
            digest.add(
                    Entry.of(
                            ID,
                            Long.MAX_VALUE - bytes,
                            new Content.Decided(
                                    List.of(part, BYTES),
                                    part,
                                    Optional.empty(),
                                    Optional.of(SESSION))));
        }

        assertThat(digest.digest().hex()).isEqualTo("f879338c55456588");
    }

    private static Content decision(Optional<InSession> session) {
        return new Content.Decided(List.of(), Payload.EMPTY, Optional.empty(), session);
    }

    private static Content withEffects(Acknowledgement acknowledgement) {
        return Content.Decided.of(
                List.of(BYTES),
                EntryEffects.of(List.of("c"), List.of(new ScheduledTimer("t", 1)), List.of("o"))
                        .acknowledging(acknowledgement)
                        .sending(List.of(Sent.parked(BYTES, "e"))));
    }

    private static Content fed(EntryEffects effects, List<Subscription> subscribed) {
        return Content.Decided.of(List.of(BYTES), effects)
                .feeding(effects, new FeedChange(subscribed, -1, List.of(APPEND)));
    }

    private static EntryEffects taking() {
        return EntryEffects.NONE.acknowledging(
                Acknowledgement.of(Acknowledgement.Kind.TAKE, "o", EVENT)
                        .with(Acknowledgement.Detail.ofEvents(List.of(TAKEN))));
    }

    private static Members jointMembers() {
        return new Members(
                TreePMap.singleton(R1, LIFE),
                TreePMap.singleton(ReplicaId.of("r2"), LIFE),
                TreePMap.singleton(ReplicaId.of("r3"), Members.Aim.TO_VOTE));
    }

    @Test
    void eachKindHasASample() {
        assertThat(SAMPLES.values().stream().<Class<?>>map(Object::getClass).distinct())
                .containsExactlyInAnyOrder(Content.class.getPermittedSubclasses());
    }

    @Test
    void eachFieldSurvivesTheEncoding() {
        assertThat(fieldsWhere((sample, changed) -> !decodes(encoded(changed), changed))).isEmpty();
    }

    /** The direct decoder leaves an entry with an unknown field to the generated one. */
    @Test
    void eachFieldSurvivesBesideAnUnknownField() {
        assertThat(fieldsWhere((sample, changed) -> !decodes(extended(changed), changed)))
                .isEmpty();
    }

    @Test
    void eachFieldIsCountedInTheSize() {
        assertThat(fieldsWhere((sample, changed) -> encoded(changed).length > sizeOf(changed)))
                // A replica draws its nonce, which is short enough for the fixed part.
                .containsExactlyInAnyOrder(
                        "readmission.incarnation.nonce",
                        "change.members.voters.nonce",
                        "change.members.before.nonce");
    }

    @Test
    void eachFieldChangesTheDigest() {
        assertThat(fieldsWhere((sample, changed) -> digest(sample).equals(digest(changed))))
                // Groups in data format 4 have stored digests that cover only the shape's text.
                .containsExactly("release.shape.defaults");
    }

    private static byte[] encoded(Content content) {
        return EntryCodec.encode(Entry.of(ID, 9, content));
    }

    /** Appends field 1000 with the value 0. */
    private static byte[] extended(Content content) {
        byte[] known = encoded(content);
        byte[] all = Arrays.copyOf(known, known.length + 3);
        all[known.length] = (byte) 0xc0;
        all[known.length + 1] = 0x3e;
        return all;
    }

    private static boolean decodes(byte[] bytes, Content expected) {
        return EntryCodec.decode(bytes).content().equals(expected);
    }

    private static int sizeOf(Content content) {
        return Entry.of(ID, 9, content).sizeBytes();
    }

    private static Digest digest(Content content) {
        AppliedDigest digest = new AppliedDigest();
        digest.add(Entry.of(ID, 9, content));
        return digest.digest();
    }

    /** The paths of the fields for which the sample and the changed sample meet the condition. */
    private static List<String> fieldsWhere(BiPredicate<Content, Content> condition) {
        List<String> paths = new ArrayList<>();
        Map<String, Content> all = new TreeMap<>(SAMPLES);
        all.putAll(FEED_SAMPLES);
        all.forEach(
                (name, sample) ->
                        changes(name, sample.getClass(), sample)
                                .filter(each -> !IMPOSSIBLE.contains(each.path()))
                                .filter(each -> condition.test(sample, (Content) each.made().get()))
                                .forEach(each -> paths.add(each.path())));
        return paths;
    }

    /** A value that differs in one field. It is made late, because a record may reject it. */
    private record Change(String path, Supplier<Object> made) {
        Change inside(UnaryOperator<Object> outer) {
            return new Change(path, () -> outer.apply(made.get()));
        }
    }

    private static Stream<Change> changes(String path, Type type, Object value) {
        if (value instanceof Record record && !(value instanceof ReplicaId)) {
            RecordComponent[] fields = record.getClass().getRecordComponents();
            return IntStream.range(0, fields.length).boxed().flatMap(i -> changes(path, record, i));
        }
        Change own = new Change(path, () -> other(type, value));
        return Stream.concat(Stream.of(own), changedElements(path, type, value));
    }

    private static Stream<Change> changes(String path, Record record, int index) {
        RecordComponent[] fields = record.getClass().getRecordComponents();
        Object[] values =
                Stream.of(fields)
                        .map(each -> ReflectionSupport.invokeMethod(each.getAccessor(), record))
                        .toArray();
        UnaryOperator<Object> copy =
                changed -> {
                    Object[] all = values.clone();
                    all[index] = changed;
                    Class<?>[] types =
                            Stream.of(fields)
                                    .map(RecordComponent::getType)
                                    .toArray(Class<?>[]::new);
                    try {
                        return record.getClass().getConstructor(types).newInstance(all);
                    } catch (ReflectiveOperationException e) {
                        throw new IllegalStateException(path + " rejects its " + fields[index], e);
                    }
                };
        RecordComponent field = fields[index];
        return changes(path + "." + field.getName(), field.getGenericType(), values[index])
                .map(each -> each.inside(copy));
    }

    private static Stream<Change> changedElements(String path, Type type, Object value) {
        if (value instanceof Optional<?> one && one.isPresent()) {
            return changes(path, argument(type, 0), one.get()).map(c -> c.inside(Optional::of));
        }
        if (value instanceof List<?> list && !list.isEmpty()) {
            return changes(path, argument(type, 0), list.get(0)).map(c -> c.inside(List::of));
        }
        if (value instanceof Map<?, ?> map && !map.isEmpty()) {
            Object key = map.keySet().iterator().next();
            return changes(path, argument(type, 1), map.get(key))
                    .map(c -> c.inside(changed -> plus(map, key, changed)));
        }
        return Stream.empty();
    }

    private static Object other(Type type, Object value) {
        if (value instanceof Boolean flag) return !flag;
        if (value instanceof Integer number) return number + 1;
        if (value instanceof Long number) return number + 1;
        if (value instanceof Enum<?> constant) {
            Object[] all = constant.getDeclaringClass().getEnumConstants();
            return all[(Arrays.asList(all).indexOf(constant) + 1) % all.length];
        }
        if (value instanceof Optional<?> one) {
            return one.isPresent() ? Optional.empty() : Optional.of(valueOf(argument(type, 0)));
        }
        if (value instanceof List) return Collections.nCopies(100, valueOf(argument(type, 0)));
        if (value instanceof Map<?, ?> map) {
            return plus(map, valueOf(argument(type, 0)), valueOf(argument(type, 1)));
        }
        return valueOf(type);
    }

    private static Map<Object, Object> plus(Map<?, ?> map, Object key, Object value) {
        return TreePMap.fromSortedMap(new TreeMap<Object, Object>(map)).plus(key, value);
    }

    private static Type argument(Type type, int index) {
        return ((ParameterizedType) type).getActualTypeArguments()[index];
    }

    private static Object valueOf(Type type) {
        if (type instanceof ParameterizedType list && list.getRawType().equals(List.class)) {
            return other(type, List.of());
        }
        assertThat(VALUES).as("a value for the new type").containsKey(type);
        return VALUES.get(type);
    }
}
