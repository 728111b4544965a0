package io.ringfence.internal.replica.core;

import static io.ringfence.entities.Crate.LIMIT;
import static io.ringfence.entities.Crate.REPLY_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.typesafe.config.ConfigFactory;
import io.ringfence.CapturedLog;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.entities.Crate;
import io.ringfence.entities.Crate.Fill;
import io.ringfence.entity.internal.Awaited;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.MachineErrors;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.metrics.GroupMetrics;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.SpeculativeState;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Which decisions of entities a leader logs, by its settings and the active data format. */
class SizeLimitsTest {
    private static final int COMMAND = 256 << 10;
    private static final int FORMAT = Feature.LARGE_DECISIONS.format();

    private final EventSourcedMachine<EntityMap, Object, EntityEvent, EntityReply> crates =
            new EventSourcedMachine<>(EntityMachine.of(List.of(new Crate())));
    private EventDecider<EntityMap, Object> decider =
            decider(Contexts.standard().settings().sizes());
    private EntityMap state = crates.empty();

    private EventDecider<EntityMap, Object> decider(SizeLimits sizes) {
        return new EventDecider<>(
                crates, sizes, GroupMetrics.none().replica(), Contexts.of(crates), 0);
    }

    private void configure(String settings) {
        var own = ConfigFactory.parseString("ringfence.replica = r1, " + settings);
        decider = decider(Settings.of(RingfenceConfig.load(own)).sizes());
    }

    private Content.Command encoded(Object command) {
        return new Content.Command(Payload.wrap(crates.codec().encodeCommand(command)));
    }

    private EncodedDecision<EntityMap> decide(Object command) {
        var decision = decider.decide(state, Entry.of(EntryId.of(1, 1), 0, encoded(command)), 1);
        state = decision.after();
        return decision;
    }

    /** Empty if the command is accepted. */
    private String refusal(Object command) {
        return decide(command).refusal().orElse("");
    }

    @Test
    void theStateTheReplyAndTheEventsEachHaveTheirOwnLimit() {
        assertThat(refusal(new Fill("a", LIMIT, REPLY_MAX, COMMAND - 100))).isEmpty();
        assertThat(refusal(new Awaited(new Crate.Look("a", COMMAND)))).isEmpty();

        assertThat(refusal(new Fill("a", LIMIT + 1)))
                .contains(
                        "entity crate/a is too large",
                        "1048577 bytes",
                        "1048576 bytes (ringfence.reply-size)");
        assertThat(refusal(new Fill("a", 9, REPLY_MAX + 1, 0)))
                .contains("crate/a", "its reply has 1048577 bytes");
        assertThat(refusal(new Crate.Look("a", REPLY_MAX + 1)))
                .contains("its reply has 1048577 bytes");
        assertThat(refusal(new Fill("a", 9, 0, COMMAND)))
                .contains("its events and effects", "ringfence.leader.command-size");
    }

    @Test
    void anEntityAboveALoweredLimitShrinksAndIsDeleted() {
        assertThat(refusal(new Fill("a", LIMIT))).isEmpty();
        configure("ringfence.reply-size = 300 KiB");

        assertThat(refusal(new Fill("a", LIMIT - 1))).isEmpty();
        assertThat(refusal(new Fill("a", LIMIT))).contains("the limit is 307200 bytes");
        assertThat(refusal(new Crate.Scrap("a", 2 * LIMIT))).isEmpty();
        assertThat(state.get("crate/a")).isNull();
    }

    @Test
    void aRaisedCommandSizeStillRaisesTheLimitOfEntities() {
        configure("ringfence.leader { command-size = 1500 KiB, batch-size = 1500 KiB }");

        assertThat(refusal(new Fill("a", 1_400 << 10))).isEmpty();
        assertThat(refusal(new Fill("a", 1_600 << 10))).contains("ringfence.leader.command-size");
    }

    @Test
    void aSmallerFrameLimitsTheEntry() {
        configure(SizeLimits.FRAME + " = 2 MiB");
        assertThat(refusal(new Fill("a", LIMIT, LIMIT / 2, 0))).isEmpty();
        assertThat(refusal(new Fill("a", LIMIT, REPLY_MAX, 0))).contains(SizeLimits.FRAME);

        configure("ringfence.actor-system = guest");
        assertThat(refusal(new Fill("b", 190 << 10))).isEmpty();
        assertThat(refusal(new Fill("b", 100 << 10, 100 << 10, 0))).contains(SizeLimits.FRAME);
        assertThat(refusal(new Fill("b", 200 << 10)))
                .contains("the limit is 196608 bytes", SizeLimits.FRAME);
        assertThat(refusal(new Crate.Scrap("a", LIMIT))).isEmpty();
    }

    @Test
    void aLargeDecisionWaitsUntilItsDataFormatIsActive() {
        var driver = new MachineDriver<>(crates, FORMAT - 1);
        SpeculativeState leader =
                driver.machine()
                        .speculativeState(COMMAND, GroupMetrics.none().replica())
                        .orElseThrow();
        Entry large = driver.next(encoded(new Fill("a", 200 << 10, 200 << 10, 0)));

        assertThat(leader.decide(large, 1).rejection().orElseThrow().reason())
                .contains("waiting for an upgrade", "crate/a", "until data format 6 is active");
        leader = leader.after(driver.next(new Content.VersionRaised(1, FORMAT)));
        assertThat(((Content.Decided) leader.decide(large, 1).entry().content()).events())
                .hasSize(1);
    }

    /** Small limits, so that many decisions are near them. */
    @Test
    void noEntryExceedsWhatTheOtherNodesTakeAndEveryDeletionSucceeds() {
        var random = new SplittableRandom(1);
        for (int n = 0; n < 300; n++) {
            int format = FORMAT - random.nextInt(2);
            var sizes = new SizeLimits(500, 2_000, 500 + random.nextInt(5_000), format);
            decider = new EventDecider<>(crates, sizes, decider.metrics(), decider.shared(), 0);
            int bytes = 2 + random.nextInt(2_500);
            boolean deletes = random.nextInt(5) == 0;

            var decision =
                    decide(
                            deletes
                                    ? new Crate.Scrap("a", bytes)
                                    : new Fill(
                                            "a",
                                            bytes,
                                            random.nextInt(2_500),
                                            random.nextInt(600)));

            assertThat(decision.sizeBytes())
                    .as("step %s", n)
                    .isLessThanOrEqualTo(
                            format == FORMAT ? sizes.messageBytes() : sizes.commandBytes());
            if (deletes) assertThat(state.get("crate/a")).as("step %s", n).isNull();
        }
    }

    @Test
    void aNodeWarnsOnceOfEachOfTheFirstLargeEntities() {
        decider = decider(new SizeLimits(200, 1_000, 9_000, FORMAT));
        Thread test = Thread.currentThread();
        try (var log =
                new CapturedLog(
                        MachineErrors.class.getName(),
                        Level.WARN,
                        () -> Thread.currentThread().equals(test))) {
            decide(new Fill("half", 500));
            decide(new Fill("rejected", 1_010));
            for (int bytes : List.of(510, 9, 900)) decide(new Fill("a\nb", bytes));
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("crate/a\\u000Ab", "half of the limit of 1000 bytes");

            for (int n = 0; n < 200; n++) decide(new Fill("n" + n, 600));
            assertThat(log.lines()).hasSize(100).last().asString().endsWith("are not logged");
        }
    }
}
