package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.entities.Ledger;
import io.ringfence.entities.Shop;
import io.ringfence.entity.internal.EntityQuery;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityEvent.Write;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.entity.levels.Merges;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.internal.replica.entity.store.EntityFiles;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.metrics.GroupMetrics;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the leader and the replica make of a state whose file is gone, and of its growth. */
class EntityDecisionsTest {
    private static final int FORMAT = Feature.HIGHEST_FORMAT;
    private static final EntryId AT = EntryId.of(1, 1);

    private final EventSourcedMachine<EntityMap, Object, EntityEvent, EntityReply> shop =
            new EventSourcedMachine<>(
                    EntityMachine.of(List.of(new Shop.Stock(), new Shop.Order())));
    private EventDecider<EntityMap, Object> decider;
    private EntityMap withoutFile;
    private final EventSourcedMachine<EntityMap, Object, EntityEvent, EntityReply> ledgers =
            new EventSourcedMachine<>(EntityMachine.of(List.of(new Ledger.First())));
    private GroupContext ofLedgers;

    @BeforeEach
    void loseTheFile(@TempDir Path empty) {
        var files =
                new EntityFiles(
                        new EntityDirectory(empty), Merges.Sizes.FORMAT, () -> 0, Runnable::run);
        var shared = Contexts.of(shop, new EntityStorage(files));
        decider = new EventDecider<>(shop, sizes(1_000), GroupMetrics.none().replica(), shared, 0);
        ofLedgers = Contexts.of(ledgers, new EntityStorage(files));
        // Its only change was in a table that the replica does not have.
        withoutFile = files.empty().with("e/1", new byte[1]);
        withoutFile.release();
    }

    private static SizeLimits sizes(int bytes) {
        return new SizeLimits(bytes, bytes, bytes, FORMAT);
    }

    private Payload encoded(Object request) {
        return Payload.wrap(shop.codec().encodeCommand(request));
    }

    private EntityMap after(EntityMap state, Object command) {
        Entry entry = Entry.of(AT, 0, new Content.Command(encoded(command)));
        return decider.decide(state, entry, 1).after();
    }

    @Test
    void aFailedReadIsNoDecision() {
        assertThatThrownBy(() -> after(withoutFile, new Shop.Stock.Add("tea", 1)))
                .isInstanceOf(StateUnavailable.class);
        assertThatThrownBy(() -> decider.onTimer(withoutFile, "order/1#expiry", AT, 0, 1))
                .isInstanceOf(StateUnavailable.class);
    }

    @Test
    void aQueryWhoseReadFailsIsNotServed() {
        var machine = new MachineDriver<>(shop, FORMAT).machine();

        var outcome =
                machine.queries()
                        .answer(
                                encoded(new EntityQuery.Read("stock/tea")),
                                (state, query) ->
                                        Optional.of(
                                                machine.queries()
                                                        .call(withoutFile, ReadTime.ZERO, query)));

        assertThat(((Outcome.Rejected<Payload>) outcome.orElseThrow()).rejection())
                .isInstanceOf(Rejection.NotServing.class);
    }

    @Test
    void theEventsThatWaitFromAnEarlierDataFormatLoseTheirStatesAtItsActivation() {
        var driver = new MachineDriver<>(shop, 4);
        Payload move = encoded(new Shop.Order.Move("1", Shop.Order.Status.FILLED));
        EncodedDecision<EntityMap> moved =
                decider.decide(shop.empty(), Entry.of(AT, 0, new Content.Command(move)), 1);
        driver.apply(driver.next(Content.Decided.of(moved.events(), moved.effects())));
        PendingEffects before = driver.machine().content().effects();

        Entry activation = driver.next(new Content.VersionRaised(1, FORMAT));

        driver.machine().apply(activation);

        PendingEffects after = driver.machine().content().effects();
        assertThat(before.outbox("orders").oldest().orElseThrow().event().utf8())
                .contains("status");
        assertThat(after.outbox("orders").oldest().orElseThrow().event().utf8())
                .contains("order/1", "Moved")
                .doesNotContain("status");
    }

    @Test
    void aDeletionThatWouldBeTooLargeLeavesOutItsFinalState() {
        EntityMap placed = after(shop.empty(), new Shop.Order.Place("1", "a".repeat(200), 1));
        var tight =
                new EventDecider<>(
                        shop, sizes(200), GroupMetrics.none().replica(), Contexts.of(shop), 0);
        Entry close = Entry.of(AT, 0, new Content.Command(encoded(new Shop.Order.Close("1"))));

        var decision = tight.decide(placed, close, 1);

        assertThat(decision.refusal()).isEmpty();
        assertThat(shop.fold(placed, shop.decode(decision.events())).get("order/1")).isNull();
    }

    @Test
    void aReleaseWithoutAKindHoldsItsMessagesByTheirKeyAndPostponesItsTimers() {
        var orders = new EventSourcedMachine<>(EntityMachine.of(List.of(new Shop.Order())));
        var earlier =
                new EventDecider<>(
                        orders,
                        sizes(1_000),
                        GroupMetrics.none().replica(),
                        Contexts.of(orders),
                        0);
        Entry place =
                Entry.of(AT, 0, new Content.Command(encoded(new Shop.Order.Place("1", "tea", 1))));
        Payload sent = decider.decide(shop.empty(), place, 1).effects().sent().get(0).command();
        Payload forwarded = decider.addressed(encoded(new Shop.Stock.Add("tea", 1)));

        for (Payload message : List.of(sent, forwarded)) {
            Entry received = Entry.of(AT, 0, new Content.Command(message));
            assertThat(earlier.decide(orders.empty(), received, 1).awaitsUpgrade()).isTrue();
            assertThat(earlier.keyOf(message)).contains("stock/tea");
        }
        assertThat(
                        earlier.onTimer(orders.empty(), "stock/tea#count", AT, 0, 1)
                                .refusal()
                                .orElseThrow())
                .contains("stock/tea needs a later release");
    }

    @Test
    void theMessagesOfAnEntityAndTheCommandsForItsEventsHaveOnePair() {
        Entry place =
                Entry.of(AT, 0, new Content.Command(encoded(new Shop.Order.Place("1", "tea", 1))));
        EncodedDecision<EntityMap> placed = decider.decide(shop.empty(), place, 1);
        Payload event = decider.published(placed.events().get(0));
        Payload command = encoded(new Shop.Stock.Add("tea", 1));

        assertThat(placed.effects().sent().get(0).pair())
                .isEqualTo(Partition.pair("order/1", "stock/tea"))
                .isEqualTo(decider.pairOfHandler(event, command));
    }

    private Entry edit(EntryId at, long seed) {
        Object edit = new Ledger.Edit("l", Ledger.Action.CHANGE, seed);
        return Entry.of(
                at, 0, new Content.Command(Payload.wrap(ledgers.codec().encodeCommand(edit))));
    }

    private EventDecider<EntityMap, Object> ledgersIn(int format) {
        SizeLimits sizes = sizes(1 << 20).inFormat(format);
        return new EventDecider<>(ledgers, sizes, GroupMetrics.none().replica(), ofLedgers, 0);
    }

    private Write secondWrite(EventDecider<EntityMap, Object> leader) {
        EntityMap large = ledgersIn(FORMAT).decide(ledgers.empty(), edit(AT, 1), 1).after();
        large = ledgersIn(FORMAT).decide(large, edit(AT, 2), 1).after();
        return ledgers.decode(leader.decide(large, edit(AT, 4), 1).events()).get(0).write();
    }

    @Test
    void aLeaderLogsWholeStatesInTheFormerDataFormatAndDuringARollout() {
        var later = EntityMachine.of(List.of(new Ledger.Second())).types().shape();
        var rollout = new TypeReaders(List.of(later), "", List.of());
        var before = ledgersIn(Feature.SPLICES.format() - 1);

        assertThat(secondWrite(before)).isEqualTo(Write.PUT);
        assertThat(secondWrite(before.inFormat(FORMAT))).isEqualTo(Write.SPLICE);
        assertThat(secondWrite(ledgersIn(FORMAT).readBy(rollout))).isEqualTo(Write.PUT);
    }

    @Test
    void theChangesForWatchesCountWithTheirSplicesUntilASnapshot() {
        var changes = new ChangeHistory<>(ledgers.codec(), 1 << 20, () -> 50_000);
        var replica = new Machine<>(ledgers, 1 << 20, changes, ofLedgers);
        replica.apply(Entry.of(AT, 0, new Content.VersionRaised(1, FORMAT)));
        EntityMap ahead = ledgers.empty().merged();
        for (int index = 2; index <= 21; index++) {
            EntryId at = EntryId.of(1, index);
            var decision = ledgersIn(FORMAT).decide(ahead, edit(at, index - 1), 1);
            replica.apply(
                    Entry.of(at, 0, Content.Decided.of(decision.events(), decision.effects())));
            ahead = decision.after();
        }
        replica.publishChanges();
        assertThat(changes.read(Index.of(1)).changes()).hasSize(20);

        replica.content().beforeUse().run();

        assertThat(changes.read(Index.of(1)).changes())
                .hasSizeBetween(5, 10)
                .allMatch(each -> each.deferred() == null);
    }

    @Test
    void growthFollowsTheEncodedSize() {
        EntityMap placed = after(shop.empty(), new Shop.Order.Place("1", "tea", 1));
        EntityMap filled = after(placed, new Shop.Order.Move("1", Shop.Order.Status.FILLED));
        EntityMap closed = after(filled, new Shop.Order.Close("1"));

        assertThat(decider.growth(shop.empty(), placed)).isEqualTo(Growth.GROWS);
        assertThat(decider.growth(placed, filled)).isEqualTo(Growth.NONE);
        assertThat(decider.growth(filled, closed)).isEqualTo(Growth.SHRINKS);
        assertThat(decider.growth(closed, after(closed, new Shop.Order.Close("1"))))
                .isEqualTo(Growth.SHRINKS);
    }
}
