package io.ringfence.internal.replica.entity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.EventSourced;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.EntityQuery.Scan;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.EntityReply.Repaired;
import io.ringfence.entity.internal.GivenState;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.Repair.Replaces;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.effects.Subscription;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class EntityMachineTest {
    private static final Context NOW = new Context(EntryId.of(1, 1), 1_000, 1, 1_000, Map.of());
    private static final Instant LATER = Instant.ofEpochMilli(5_000);

    record Run(String key) {}

    record Ping(String key) {}

    /** Makes the decision that the test has prepared, and changes its state in place. */
    static class Notes implements Entity<List<String>, Run, String, Integer> {
        private final List<String> empty = new ArrayList<>();
        Decision<String, Integer> next;

        @Override
        public String name() {
            return "notes";
        }

        @Override
        public String key(Run command) {
            return command.key();
        }

        @Override
        public List<String> empty() {
            return empty;
        }

        @Override
        public Decision<String, Integer> decide(List<String> state, Context context, Run command) {
            return next;
        }

        @Override
        public Decision<String, Integer> onTimer(
                List<String> state, Context context, String key, String timer) {
            return Decision.persistAll(List.of(key, timer), null);
        }

        @Override
        public List<String> apply(List<String> state, String event) {
            state.add(event);
            return state;
        }
    }

    static final class Pings implements Entity<Long, Ping, Long, Void> {
        @Override
        public String name() {
            return "pings";
        }

        @Override
        public String key(Ping command) {
            return command.key();
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Long, Void> decide(Long state, Context context, Ping command) {
            return Decision.persist(1L, null);
        }

        @Override
        public Long apply(Long state, Long event) {
            return state + event;
        }
    }

    private final Notes notes = new Notes();
    private final EntityMachine adapter = EntityMachine.of(List.of(notes, new Pings()));
    private final EventSourcedMachine<EntityMap, Object, EntityEvent, EntityReply> machine =
            new EventSourcedMachine<>(adapter);
    private EntityMap entities = adapter.empty();

    private EncodedDecision<EntityMap> decide(String key, Decision<String, Integer> decision) {
        notes.next = decision;
        return submit(new Run(key));
    }

    private EncodedDecision<EntityMap> submit(Object command) {
        return replicate(machine.decide(entities, NOW, command, machine.guard(false)));
    }

    /** Applies the bytes, as a follower does. */
    private EncodedDecision<EntityMap> replicate(EncodedDecision<EntityMap> decided) {
        entities = machine.fold(entities, machine.decode(decided.events()));
        return decided;
    }

    private Object state(String id) {
        return adapter.kinds().ofId(id).state(id, StoredEntity.of(entities.get(id)).state());
    }

    @Test
    void eachKindAndEachKeyHasItsOwnState() {
        decide("a", Decision.persistAll(List.of("x", "y"), 0));
        decide("b", Decision.persist("z", 0));
        submit(new Ping("a"));

        assertThat(state("notes/a")).isEqualTo(List.of("x", "y"));
        assertThat(state("notes/b")).isEqualTo(List.of("z"));
        assertThat(state("notes/c")).isEqualTo(List.of());
        assertThat(state("pings/a")).isEqualTo(1L);
    }

    @Test
    void theStoredBytesStayAsTheyAre() {
        var decided =
                decide(
                        "a",
                        notes.send(new Ping("b"))
                                .schedule("t#", LATER)
                                .persistAll(List.of("x", "y"), 7));

        String time = "\0\0\0\0\0\0\23\210";
        assertThat(decided.events())
                .extracting(event -> new String(event.toByteArray(), StandardCharsets.ISO_8859_1))
                .containsExactly(
                        "\1N\7notes/a\3\"x\"\0",
                        "\1P\7notes/a\3\"y\"\26\11[\"x\",\"y\"]\13\377"
                                + time
                                + "t#\21\4\0\0\0\0\13A"
                                + time
                                + "t#");
        assertThat(decided.reply().utf8()).isEqualTo("{\"notes\":7}");
        assertThat(entities.timers().window().timers())
                .containsExactly(new ScheduledTimer("notes/a#t%23", 5_000));
        assertThat(decided.effects().sent())
                .containsExactly(
                        Sent.to(0, Payload.utf8("\1M\7pings/b\25{\"pings\":{\"key\":\"b\"}}"))
                                .withPair(Partition.pair("notes/a", "pings/b")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "a/b#c", "%23", "#", "Zoë 😀"})
    void aTimerReturnsToItsEntityWithItsName(String text) {
        decide(text, Decision.schedule(text, LATER).reply(0));
        String timer = entities.timers().window().next().key();
        replicate(machine.onTimer(entities, NOW, timer, machine.guard(false)));

        assertThat(state("notes/" + text)).isEqualTo(List.of(text, text));
        assertThat(StoredEntity.of(entities.get("notes/" + text)).timers()).isEmpty();
    }

    @Test
    void aDeletionRemovesTheEntityAndOnlyItsOwnTimers() {
        decide("a", Decision.schedule("t", LATER).schedule("u", LATER).persist("x", 0));
        decide("ab", Decision.schedule("t", LATER).persist("x", 0));
        var decided = decide("a", notes.delete().send(new Ping("a")).persist("last", 0));

        assertThat(entities.get("notes/a")).isNull();
        assertThat(entities.timers().window().timers())
                .extracting(ScheduledTimer::key)
                .containsExactly("notes/ab#t");
        assertThat(decided.effects().sent()).hasSize(1);
        assertThat(decide("a", notes.delete().reply(0)).events()).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> decide("ab", notes.delete().schedule("t", LATER).reply(0)))
                .withMessageContaining("cannot schedule");
    }

    private void feed(Subscription... declared) {
        entities = entities.logging(false, FeedDemand.NONE.of(List.of(declared), Feed.NONE));
    }

    private List<Long> numbers(EncodedDecision<EntityMap> decided) {
        return decided.events().stream()
                .map(event -> EntityEvent.CODEC.decode(adapter.published(event).toByteArray()))
                .map(EntityEvent::sequence)
                .toList();
    }

    private long count(String key) {
        return StoredEntity.of(entities.get("notes/" + key)).sequence();
    }

    private EntityReply imported(String key, Replaces replaces, long sequence) {
        var state = Optional.of(new GivenState("[]", 1, true));
        var line =
                new Repair.Import("notes/" + key, state, Optional.empty(), replaces, "", sequence);
        return adapter.codec().decodeReply(submit(line).reply().toByteArray());
    }

    @Test
    void anEntityCountsItsEventsFromDataFormat6On() {
        assertThat(numbers(decide("a", Decision.persist("old", 0)))).containsExactly(0L);
        feed();

        assertThat(numbers(decide("a", Decision.persistAll(List.of("x", "y"), 0))))
                .containsExactly(1L, 2L);
        assertThat(numbers(decide("a", Decision.schedule("t", LATER).reply(0))))
                .containsExactly(0L);
        assertThat(entities.get("notes/a"))
                .asString(StandardCharsets.ISO_8859_1)
                .contains("]\2\376\2\12\377");
        assertThat(numbers(decide("a", notes.delete().persist("z", 0)))).containsExactly(3L);
        assertThat(entities.get("notes/a")).as("without a stream of its events").isNull();
    }

    @Test
    void aDeletionLeavesTheCountForConsumersAndAnErasureRemovesIt() {
        feed(Subscription.keeping("notes", 1));
        decide("a", Decision.schedule("t", LATER).persistAll(List.of("x", "y"), 0));
        decide("a", notes.delete().reply(0));

        assertThat(StoredEntity.of(entities.get("notes/a")).exists()).isFalse();
        assertThat(decide("a", notes.delete().reply(0)).events()).isEmpty();
        decide("a", Decision.schedule("t", LATER).reply(0));
        decide("a", notes.delete().reply(0));
        assertThat(numbers(decide("a", notes.delete().persist("z", 0)))).containsExactly(3L);
        assertThat(imported("a", Replaces.NEVER, 1)).isEqualTo(Repaired.CHANGED);
        submit(new Repair.Delete("notes/a", ""));
        assertThat(count("a")).isEqualTo(3);

        submit(new Repair.Erase("notes/a"));
        assertThat(entities.get("notes/a")).isNull();
    }

    private EntityReply importedIfLater(String id, long sequence, Map<String, Long> timers) {
        var state = Optional.of(new GivenState(id.startsWith("notes") ? "[]" : "1", 1, true));
        var all = Optional.<SortedMap<String, Long>>of(new TreeMap<>(timers));
        var element = new Repair.Import(id, state, all, Replaces.IF_LATER, "", sequence);
        return adapter.codec().decodeReply(submit(element).reply().toByteArray());
    }

    @Test
    void onlyAHigherSequenceNumberReplacesTimersOrUndoesADeletion() {
        feed(Subscription.keeping("notes", 1));
        importedIfLater("notes/a", 3, Map.of("x", 5L, "y", 6L));
        assertThat(importedIfLater("notes/a", 3, Map.of())).isEqualTo(Repaired.UNCHANGED);
        assertThat(importedIfLater("notes/a", 4, Map.of("y", 7L))).isEqualTo(Repaired.CHANGED);
        assertThat(StoredEntity.of(entities.get("notes/a")).timers()).isEqualTo(Map.of("y", 7L));

        decide("a", notes.delete().reply(0));
        assertThat(importedIfLater("notes/a", 0, Map.of())).isEqualTo(Repaired.UNCHANGED);
        assertThat(importedIfLater("notes/a", 4, Map.of())).isEqualTo(Repaired.UNCHANGED);
        assertThat(importedIfLater("notes/a", 5, Map.of())).isEqualTo(Repaired.CHANGED);
        assertThat(numbers(decide("a", Decision.persist("x", 0)))).containsExactly(6L);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> importedIfLater("pings/a", 0, Map.of("x", 5L)))
                .withMessageContaining("the kind pings does not override onTimer");
    }

    @Test
    void anImportRaisesACountAndNeverLowersIt() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> imported("a", Replaces.NEVER, 255))
                .isInstanceOf(AwaitsUpgrade.class)
                .withMessageContaining("data format 6");
        feed();

        assertThat(imported("a", Replaces.NEVER, 254)).isEqualTo(Repaired.CHANGED);
        assertThat(imported("a", Replaces.NEVER, 900)).isEqualTo(Repaired.UNCHANGED);
        assertThat(imported("a", Replaces.ALWAYS, 7)).isEqualTo(Repaired.UNCHANGED);
        EntityMap before = entities;
        assertThat(imported("a", Replaces.ALWAYS, 256)).isEqualTo(Repaired.CHANGED);
        assertThat(entities.growthBytes(before)).as("what a full disk rejects").isZero();
        assertThat(numbers(decide("a", Decision.persist("x", 0)))).containsExactly(257L);
        Scan scan = new Scan("notes", "", "", 10, 1, Scan.Form.EXPORT);
        assertThat(Frames.text(page(scan).items().get(0).value())).contains(",\"sequence\":257,");
    }

    private EntityReply.Page page(Scan scan) {
        var read =
                new ScanPage(adapter.kinds().named("notes"), scan, 1 << 16, 1 << 16)
                        .read(entities, PendingEffects.NONE);
        return (EntityReply.Page) adapter.codec().decodeReply(adapter.codec().encodeReply(read));
    }

    @Test
    void whatDeletionsHaveLeftIsInNoPageAndBoundsItsWork() {
        for (int i = 0; i <= EntityRange.SKIPPED_MAX; i++) {
            entities = entities.with("notes/a" + (100_000 + i), StoredEntity.left(1));
        }
        decide("b", Decision.persist("x", 0));

        var first = page(new Scan("notes", "", "", 10, 1, Scan.Form.EXPORT));
        var second = page(new Scan("notes", "", first.lastKey(), 10, 1, Scan.Form.KEYS));

        assertThat(first.items()).isEmpty();
        assertThat(first.more()).isTrue();
        assertThat(second.items()).extracting(EntityReply.Page.Item::key).containsExactly("b");
        assertThat(second.more()).isFalse();
    }

    @Test
    void aDeletionCancelsTheTimersInTheHeap() {
        Map<String, Long> timers = Map.of("t", StoredEntity.IN_HEAP, "u", StoredEntity.IN_HEAP);
        entities =
                entities.with(
                        "notes/a",
                        new StoredEntity(Frames.bytes("[]"), new TreeMap<>(timers)).value());

        assertThat(decide("a", notes.delete().reply(0)).effects().cancelled())
                .containsExactly("notes/a#t", "notes/a#u");
    }

    @Test
    void aDeletionIsNoMessage() {
        Effects effects = notes.delete().send(new Ping("a"));

        assertThat(effects.deletesEntity()).isTrue();
        assertThat(effects.messages()).containsExactly(new Ping("a"));
        assertThat(effects).isNotEqualTo(notes.send(new Ping("a")));
    }

    @Test
    void anotherStateMachineCannotDeleteAnEntity() {
        class Deleting implements EventSourced<Long, Long, Long, Long> {
            @Override
            public Long empty() {
                return 0L;
            }

            @Override
            public Decision<Long, Long> decide(Long state, Context context, Long command) {
                return notes.delete().reply(state);
            }

            @Override
            public Long apply(Long state, Long event) {
                return event;
            }
        }
        var other = new EventSourcedMachine<>(new Deleting());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> other.decide(0L, NOW, 1L, other.guard(false)))
                .withMessageContaining("only the decision of an entity can delete it");
    }

    @Test
    void aDecisionWithoutEventsPublishesNothingAndLeavesNothingBehind() {
        var decided = decide("a", Decision.schedule("t", LATER).publish("mail").reply(0));
        decide("a", Decision.cancel("t").reply(0));

        assertThat(decided.effects().outboxes()).isEmpty();
        assertThat(entities.get("notes/a")).isNull();
    }

    @Test
    void aCommandThatNoKindTakesRejectsItsSender() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> decide("a", notes.send("hello").persist("x", 0)))
                .withMessageContainingAll(
                        "no kind of entity takes a java.lang.String", "notes, pings");
    }

    @Test
    void anInvalidKeyIsRejected() {
        for (String key : Arrays.asList(null, "", "k".repeat(513), "\uD83D")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> submit(new Ping(key)))
                    .withMessageContaining("a key of the kind pings");
        }
    }

    @Test
    void kindsThatCannotBeToldApartAreRefused() {
        Notes memos =
                new Notes() {
                    @Override
                    public String name() {
                        return "memos";
                    }
                };
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EntityMachine.of(List.of(notes, new Notes())))
                .withMessageContaining("two kinds of entity are named notes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EntityMachine.of(List.of(notes, memos)))
                .withMessageContaining("(memos, notes): give each its own commands");
    }

    @Test
    void withoutAnInspectorOnlyPublishedEventsAreLogged() {
        EntityMachine lean = adapter.loggingAllEventsIf(() -> false);
        notes.next = Decision.persistAll(List.of("x", "y"), 0);
        List<EntityEvent> events = lean.decide(entities, NOW, new Run("a")).events();
        entities = machine.fold(entities, events);

        assertThat(events).extracting(EntityEvent::hasEvent).containsExactly(false);
        assertThat(state("notes/a")).isEqualTo(List.of("x", "y"));
        assertThat(lean.change(entities, NOW, events, entities)).isPresent();

        notes.next = Decision.publish("mail").persistAll(List.of("x", "y"), 0);
        assertThat(lean.decide(entities, NOW, new Run("a")).events())
                .extracting(EntityEvent::hasEvent)
                .containsExactly(true, true);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "-PT1S")
    void anInvalidRetentionIsRefused(Duration time) {
        Notes invalid =
                new Notes() {
                    @Override
                    public Duration retention() {
                        return time;
                    }
                };

        assertThatIllegalArgumentException()
                .isThrownBy(() -> EntityMachine.of(List.of(invalid)))
                .withMessageContainingAll("retention() of the kind notes", "Duration.ZERO");
    }

    @Test
    void aKindNeedsNoReply() {
        assertThat(adapter.problems()).isEmpty();
        assertThat(machine.codec().decodeReply(submit(new Ping("a")).reply().toByteArray()))
                .isEqualTo(new EntityReply.Reply("pings", null));
    }

    @Test
    void aCommandMayContainWhiteSpace() {
        byte[] json = " {\r\n\t\"pings\" : {\"key\": \"a\"}\r\n}\r\n".getBytes(UTF_8);
        assertThat(machine.codec().decodeCommand(json)).isEqualTo(new Ping("a"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{}",
                "{\"pings",
                "{\"pings\":",
                "{\"pings\":}",
                "{\"other\":{}}",
                "{\"pings\":{},\"notes\":{}}"
            })
    void malformedCommandsAreRejected(String json) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> machine.codec().decodeCommand(json.getBytes(UTF_8)));
    }
}
