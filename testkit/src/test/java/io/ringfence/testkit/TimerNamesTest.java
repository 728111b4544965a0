package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.HashTrieMap;
import io.ringfence.entity.Entity;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** After a rollback, a kind gets the timers of the later release. */
class TimerNamesTest {
    record Hold(String shelf, String item, boolean held) {}

    record Changed(String item, long untilMillis) {}

    record Holds(HashTrieMap<String, Long> untilMillis) {}

    private interface OnTimer {
        Decision<Changed, Void> decide(Shelf shelf, Holds holds, Instant now, String timer);
    }

    /** The name of a timer is the item that it releases. */
    private record Shelf(OnTimer onTimer) implements Entity<Holds, Hold, Changed, Void> {
        @Override
        public String name() {
            return "shelf";
        }

        @Override
        public String key(Hold hold) {
            return hold.shelf();
        }

        @Override
        public Holds empty() {
            return new Holds(HashTrieMap.empty());
        }

        @Override
        public Decision<Changed, Void> decide(Holds holds, Context context, Hold hold) {
            if (!hold.held()) return Decision.reply(null);
            Instant until = context.time().plusSeconds(hold.item().equals("item0") ? 0 : 60);
            return Decision.schedule(hold.item(), until)
                    .persist(new Changed(hold.item(), until.toEpochMilli()), null);
        }

        @Override
        public Decision<Changed, Void> onTimer(
                Holds holds, Context context, String key, String timer) {
            return onTimer.decide(this, holds, context.time(), timer);
        }

        @Override
        public Holds apply(Holds holds, Changed e) {
            return new Holds(
                    e.untilMillis() == 0
                            ? holds.untilMillis().minus(e.item())
                            : holds.untilMillis().plus(e.item(), e.untilMillis()));
        }
    }

    private static void check(OnTimer onTimer) {
        MachineCheck.ofEntities(() -> new Shelf(onTimer))
                .commands(
                        random ->
                                new Hold("s" + random.nextInt(3), "item" + random.nextInt(3), true))
                .seeds(1)
                .run();
    }

    private static Decision<Changed, Void> release(String item) {
        return Decision.persist(new Changed(item, 0), null);
    }

    private static void assertReported(String action, OnTimer onTimer) {
        assertThatThrownBy(() -> check(onTimer))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(
                        "the entity shelf/s",
                        action,
                        "a timer of a later release",
                        "Check the timer's name");
    }

    @Test
    void eachActionOnANameThatWasNeverScheduledIsReported() {
        assertReported("deletes itself", (shelf, holds, now, timer) -> shelf.delete().reply(null));
        assertReported(
                "changes its state",
                (shelf, holds, now, timer) -> release(timer.equals("item2") ? timer : "item1"));
        assertReported(
                "sends a message",
                (shelf, holds, now, timer) ->
                        shelf.send(new Hold("other", timer, false)).reply(null));
        assertReported(
                "publishes an event",
                (shelf, holds, now, timer) ->
                        Decision.publish("out").persist(new Changed(timer, 0), null));
        assertReported(
                "cancels a timer",
                (shelf, holds, now, timer) -> Decision.cancel("item1").reply(null));
        assertReported(
                "schedules another timer",
                (shelf, holds, now, timer) ->
                        Decision.schedule("item1", now.plusSeconds(5)).reply(null));
    }

    @Test
    void aComputedNameThatChangesNothingIfItIsUnknownPasses() {
        check((shelf, holds, now, timer) -> release(timer));
    }

    @Test
    void aKindMayKeepAnUnknownTimerByThrowingOrBySchedulingItAgain() {
        check((shelf, holds, now, timer) -> release("item" + Integer.parseInt(timer.substring(4))));
        check(
                (shelf, holds, now, timer) ->
                        holds.untilMillis().containsKey(timer)
                                ? release(timer)
                                : Decision.schedule(timer, now.plusSeconds(60)).reply(null));
    }

    @Test
    void aKindMayGoByTheDeadlinesInItsState() {
        check(
                (shelf, holds, now, timer) ->
                        Decision.persistAll(
                                holds.untilMillis().entrySet().stream()
                                        .filter(each -> each.getValue() <= now.toEpochMilli())
                                        .map(Map.Entry::getKey)
                                        .map(item -> new Changed(item, 0))
                                        .toList(),
                                null));
    }
}
