package io.ringfence.internal.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.api.internal.codec.JsonCommands;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.entity.Entity;
import io.ringfence.entity.Migration;
import io.ringfence.entity.internal.EntityQuery;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.IfExists;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.context.GroupTypes;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.Rollback;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What the releases of one kind store for each other, and what they refuse. */
@SuppressWarnings("SameNameButDifferent") // a record keeps its name when it joins a sealed type
class EvolvingKindsTest {
    private static final Context CONTEXT = new Context(EntryId.of(1, 1), 0, 1, 0, Map.of());

    record Take(int items) {}

    record Stock(int items) {}

    sealed interface Command {
        record Take(int items) implements Command {}

        record Refill(int items) implements Command {}
    }

    private abstract static class Release<S, C> implements Entity<S, C, Integer, Void> {
        private final S state;

        Release(S state) {
            this.state = state;
        }

        @Override
        public String name() {
            return "stock";
        }

        @Override
        public String key(C command) {
            return "tea";
        }

        @Override
        public S empty() {
            return state;
        }

        @Override
        public Decision<Integer, Void> decide(S before, Context context, C command) {
            return Decision.persist(1, null);
        }

        @Override
        public S apply(S before, Integer event) {
            return before;
        }

        EntityMachine machine() {
            return EntityMachine.of(List.of(this));
        }

        ReleaseTypes types() {
            return machine().types();
        }

        EntityMachine in(TypeShape active) {
            MissingFields missing = types().missingFields(active);
            return machine().with(() -> missing);
        }
    }

    private final Release<Integer, Take> first = new Release<Integer, Take>(0) {};
    private final Release<Integer, Command> sealed = new Release<Integer, Command>(0) {};
    private final Release<Stock, Take> migrated =
            new Release<Stock, Take>(new Stock(0)) {
                @Override
                public Migration<Stock> migration() {
                    return Migration.from(Integer.class)
                            .to(Stock.class, n -> new Stock(12 / n), stock -> 12 / stock.items());
                }
            };

    private static TypeShape after(Release<?, ?>... releases) {
        TypeShape active = TypeShape.NONE;
        for (Release<?, ?> each : releases) {
            assertThat(each.types().refusals(active)).isEmpty();
            active = TypeComparison.activated(each.types().shape(), active);
        }
        return active;
    }

    /** The bytes of a state after one write. */
    private static String rewritten(EntityMachine machine, String stored) {
        EntityMap entities = machine.empty().with("stock/tea", Frames.join(Frames.bytes(stored)));
        EntityEvent event = machine.decide(entities, CONTEXT, new Take(1)).events().get(0);
        return Frames.text(StoredEntity.of(event.value()).state());
    }

    private static EntityReply.State state(String id, String stored) {
        return new EntityReply.State(id, Frames.bytes(stored), false);
    }

    @Test
    void aStateIsStoredInTheLastRevisionThatAllReadersHave() {
        assertThat(rewritten(migrated.machine(), "4")).isEqualTo("rev2 {\"items\":3}");
        EntityMachine besideFirst =
                migrated.machine().readBy(new TypeReaders(List.of(after(first)), "", List.of()));
        assertThat(rewritten(besideFirst, "rev2 {\"items\":3}")).isEqualTo("4");
        for (String lossy : List.of("rev2 {\"items\":5}", "rev2 {}")) {
            assertThatThrownBy(() -> rewritten(besideFirst, lossy))
                    .isInstanceOf(AwaitsUpgrade.class)
                    .hasMessageContaining("stock/tea cannot be converted back");
        }
    }

    private abstract static class Replying<R> implements Entity<Integer, Take, Integer, R> {
        @Override
        public String name() {
            return "stock";
        }

        @Override
        public String key(Take command) {
            return "tea";
        }

        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<Integer, R> decide(Integer before, Context context, Take command) {
            return Decision.reply(null);
        }

        @Override
        public Integer apply(Integer before, Integer event) {
            return before;
        }
    }

    @Test
    void aKindWithoutRepliesCanGainThemForItsFirstQuery() {
        EntityMachine next = EntityMachine.of(List.of(new Replying<Stock>() {}));
        assertThat(next.types().refusals(after(first))).isEmpty();
        assertThat(next.types().additions(after(first))).isEmpty();
        TypeShape active = TypeComparison.activated(next.types().shape(), after(first));
        assertThat(first.types().refusals(active)).isEmpty();

        var none = new EntityReply.Reply("stock", null);
        var earlier = first.machine().codec();
        byte[] stock = next.codec().encodeReply(new EntityReply.Reply("stock", new Stock(1)));
        assertThat(earlier.decodeReply(stock)).isEqualTo(none);
        assertThat(next.codec().decodeReply(earlier.encodeReply(none))).isEqualTo(none);

        assertThatThrownBy(() -> next.codec().encodeReply(none)).hasMessageContaining("null");
        assertThat(EntityMachine.of(List.of(new Replying<Long>() {})).types().refusals(active))
                .singleElement()
                .asString()
                .contains("the type of the replies of stock was changed");
    }

    @Test
    void aQueryWithoutAReplyDoesNotPassForAnAbsentEntity() {
        EntityMachine machine = EntityMachine.of(List.of(new Replying<Void>() {}));
        EntityMap entities = machine.empty().with("stock/tea", Frames.join(Frames.bytes("4")));
        assertThatThrownBy(() -> machine.query(entities, CONTEXT, new IfExists(new Take(1))))
                .hasMessageContaining("use find");
    }

    @Test
    void aMigrationThatThrowsNamesItsEntity() {
        assertThatThrownBy(() -> rewritten(migrated.machine(), "0"))
                .isNotInstanceOf(AwaitsUpgrade.class)
                .hasMessageContainingAll(
                        "the migration of the entity stock/tea to revision 2", "/ by zero");
    }

    @Test
    void anOlderClientFailsOnALaterRevision() {
        EntityReply.State later = state("stock/tea", "rev2 {\"items\":3}");
        assertThatThrownBy(() -> Kind.of(first).received(later))
                .hasMessageContainingAll("stock/tea needs a later release", "revision 2");
        // The clients of data format 4 read a state as a reply.
        assertThatThrownBy(() -> JsonCommands.of(Take.class, Stock.class).decodeReply(later.json()))
                .hasMessageContaining("rev2");
    }

    @Test
    void anUnreadableChangeFailsOnlyItsOwnWatch() {
        var follow = EntityQuery.Follow.of(List.of("purchase/1", "stock/tea", "stock/rum"));
        var poll =
                first.in(after(first, migrated))
                        .watched(follow)
                        .andThen(change -> (EntityReply.State) change.orElseThrow());

        assertThat(Kind.of(first).received(poll.apply(state("stock/rum", "4")))).isEqualTo(4);
        for (var later : List.of(state("purchase/1", "4"), state("stock/tea", "rev2 {}"))) {
            EntityReply.State sent = poll.apply(later);
            assertThatThrownBy(() -> Kind.of(first).received(sent))
                    .hasMessageContaining(later.id() + " needs a later release");
        }
    }

    @Test
    void aRecordKeepsItsBytesInASealedTypeThroughLaterShapes() {
        var widened = new Release<Long, Command>(0L) {};
        TypeShape group = after(first, sealed, widened);
        byte[] bare = Frames.bytes("{\"stock\":{\"items\":2}}");

        for (TypeShape active : List.of(group, TypeComparison.followed(group, after(first)))) {
            var codec = widened.in(active).codec();
            assertThat(codec.encodeCommand(new Command.Take(2))).isEqualTo(bare);
            assertThat(codec.decodeCommand(bare)).isEqualTo(new Command.Take(2));
            assertThat(codec.decodeCommand(Frames.bytes("{\"stock\":{}}")))
                    .isEqualTo(new Command.Take(0));
        }
        assertThat(Frames.text(sealed.in(after(sealed)).codec().encodeCommand(new Command.Take(2))))
                .isEqualTo("{\"stock\":{\"Take\":{\"items\":2}}}");
    }

    @Test
    void aRecordThatIgnoresUnknownFieldsTakesNoSiblingForItself() {
        @JsonIgnoreProperties(ignoreUnknown = true)
        record Take(int items) {}
        var lenient = new Release<Integer, Take>(0) {};
        byte[] refill = sealed.machine().codec().encodeCommand(new Command.Refill(2));

        assertThatThrownBy(() -> lenient.in(after(lenient)).codec().decodeCommand(refill))
                .isInstanceOf(AwaitsUpgrade.class)
                .hasMessageContaining("Refill");
    }

    sealed interface Clashing {
        record Take(int items, @JsonProperty("Refill") int refill) implements Clashing {}

        record Refill() implements Clashing {}
    }

    @Test
    void aSealedTypeThatWouldMisreadIsRefused() {
        assertThat(first.types().refusals(after(sealed)))
                .contains("the sealed type of Take was removed: keep that type");
        assertThat(sealed.types().refusals(after(new Release<Integer, Stock>(0) {})))
                .singleElement()
                .asString()
                .contains("was changed from the record stock:Stock");
        assertThat(new Release<Integer, Clashing>(0) {}.types().refusals(after(first)))
                .singleElement()
                .asString()
                .contains("Refill is named like a field of Take");
    }

    @Test
    void aMessageNamesItsReceiver() {
        EntityMachine later = sealed.machine();
        Object refill = new Command.Refill(0);
        byte[] command = later.codec().encodeCommand(refill);
        byte[] message = later.addressed(refill, command);

        assertThat(Frames.text(message)).isEqualTo("\1M\11stock/tea\27{\"stock\":{\"Refill\":{}}}");
        assertThat(later.codec().decodeCommand(message)).isEqualTo(refill);
        assertThat(first.machine().addressee(message)).contains("stock/tea");
    }

    @Test
    void onlyAShapeThatWasActiveIsARollback() {
        var widened = new Release<Long, Command>(0L) {};
        TypeShape active = after(first, sealed, widened);

        assertThat(first.types().refusals(active)).isEmpty();
        assertThat(Rollback.is(first.types().shape(), active)).isTrue();
        assertThat(rewritten(first.in(active), "4")).isEqualTo("4");
        assertThatThrownBy(() -> rewritten(first.in(active), "4000000000"))
                .isInstanceOf(AwaitsUpgrade.class);
        assertThat(new Release<Long, Take>(0L) {}.types().refusals(active))
                .anyMatch(why -> why.contains("Refill was removed"));
    }

    @Test
    void aReleaseThatRetiresWhatItLacksGoesForward() {
        record Noted(int items, String note) {}
        TypeShape active = after(first, new Release<Integer, Noted>(0) {});
        var retiring =
                new Release<Integer, Take>(0) {
                    @Override
                    public Set<String> retired() {
                        return Set.of("stock:Noted.note");
                    }
                };

        assertThat(retiring.types().shape().id()).isEqualTo(first.types().shape().id());
        assertThat(retiring.types().refusals(active)).isEmpty();
        assertThat(Rollback.is(retiring.types().shape(), active)).isFalse();
    }

    @Test
    void aRollbackThatCouldMisreadIsRefusedAsOne() {
        var bytes = new Release<Byte, Take>((byte) 0) {};
        assertThat(bytes.types().refusals(after(bytes, first)))
                .singleElement()
                .asString()
                .contains("this is a rollback", "Start the later release again");

        GroupTypes node = GroupTypes.of(new EventSourcedMachine<>(first.machine()), false);
        assertThat(node.follow(after(first, sealed), 2)).isFalse();
        assertThat(node.refusal().toCompletableFuture().join())
                .contains("this is a rollback to version 1", "Start the later release again");
    }

    @Test
    void anAddedFieldWithItsDefaultIsLeftOutExceptForClients() {
        record Measured(int items, String unit) {
            Measured {
                if (unit == null) unit = "kg";
            }
        }
        record Changed(int items, String unit) {
            Changed {
                if (unit == null) unit = "lb";
            }
        }
        var added = new Release<Measured, Take>(new Measured(0, null)) {};
        var changed = new Release<Changed, Take>(new Changed(0, null)) {};
        TypeShape active = after(new Release<Stock, Take>(new Stock(0)) {}, added);

        for (EntityMachine node : List.of(added.in(active), changed.in(active))) {
            assertThat(rewritten(node, "{\"unit\":\"kg\"}")).isEqualTo("{}");
            assertThat(rewritten(node, "{\"unit\":\"lb\"}")).contains("lb");
            var sent = node.kinds().named("stock").forClient(state("stock/tea", "{}"));
            assertThat(Kind.of(changed).received(sent).unit()).isEqualTo("kg");
        }
    }
}
