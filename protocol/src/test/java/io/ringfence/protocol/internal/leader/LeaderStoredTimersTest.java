package io.ringfence.protocol.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Freeze;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.TimerWindow;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.session.Decider;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.values.Program;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePSet;

/** A leader whose state has timers on disk, of which it knows two at a time. */
class LeaderStoredTimersTest {
    private static final int WINDOW_MAX = 2;

    private final Decider<String> plain = EffectsFixture.state().machine();
    private EffectsFixture group = leading(new Stored(TreePSet.empty(), TimerWindow.NONE));

    /** The horizon at which the last read started, and the position at which it ended. */
    private Optional<ScheduledTimer> readFrom = Optional.empty();

    private ScheduledTimer readTo = TimerWindow.END;

    private record Stored(TreePSet<ScheduledTimer> disk, TimerWindow window) {
        Stored plus(ScheduledTimer timer) {
            return new Stored(disk.plus(timer), window.plus(timer, WINDOW_MAX));
        }

        Stored withoutFirst() {
            return new Stored(disk.minusFirst(), window.fired(disk.first()));
        }
    }

    /** Adds the command {@code store a 500}. A stored timer "repeat" stores itself again. */
    private final class Machine implements Decider<Stored> {
        @Override
        public EncodedDecision<Stored> decide(Stored state, Entry command, int version) {
            String[] words = ((Content.Command) command.content()).payload().utf8().split(" ", -1);
            EncodedDecision<String> made = plain.decide("", command, version);
            if (!words[0].equals("store")) return with(made, state);
            long atMillis = command.stampMillis() + Long.parseLong(words[2]);
            return with(made, state.plus(new ScheduledTimer(words[1], atMillis)));
        }

        @Override
        public EncodedDecision<Stored> onTimer(
                Stored state, String key, EntryId id, long stampMillis, int version) {
            Stored after = state.window().next().key().equals(key) ? state.withoutFirst() : state;
            if (key.startsWith("repeat")) {
                after = after.plus(new ScheduledTimer(key, stampMillis + 1));
            }
            return with(plain.onTimer("", key, id, stampMillis, version), after);
        }

        private EncodedDecision<Stored> with(EncodedDecision<String> made, Stored after) {
            return new EncodedDecision<>(
                    made.events(), made.reply(), made.refusal(), after, List.of(), made.effects());
        }

        @Override
        public TimerWindow storedTimers(Stored state) {
            return state.window();
        }

        @Override
        public Optional<Stored> withMoreTimers(Stored state) {
            if (!readFrom.equals(Optional.of(state.window().horizon()))) return Optional.empty();
            TimerWindow more = new TimerWindow(TreePSet.empty(), readTo);
            for (ScheduledTimer timer : state.disk()) more = more.plus(timer, WINDOW_MAX);
            return Optional.of(new Stored(state.disk(), more));
        }

        @Override
        public EncodedDecision<Stored> postponed(Stored state, ScheduledTimer later) {
            return new EncodedDecision<>(
                    List.of(Payload.utf8("postponed " + later.key())),
                    Payload.EMPTY,
                    Optional.empty(),
                    state.withoutFirst().plus(later),
                    List.of(),
                    EntryEffects.NONE);
        }
    }

    private EffectsFixture leading(Stored state) {
        Program all = Program.OLDEST;
        return new EffectsFixture(
                all,
                new DecidingState<>(
                        new Machine(), state, Sessions.NONE, all.format(), PendingEffects.NONE, 0));
    }

    private DecidingState<?> ahead() {
        return LeaderCommands.deciding(group.leader.replication()).orElseThrow();
    }

    private Stored stored() {
        return (Stored) ahead().state();
    }

    private boolean awaitsRead() {
        return LeaderRules.awaitsRead(group.leader.state());
    }

    /** The read that the leader waits for ends at that position, or with a full window. */
    private EffectsFixture read(ScheduledTimer to) {
        assertThat(awaitsRead()).isTrue();
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).isEmpty();
        readFrom = Optional.of(stored().window().horizon());
        readTo = to;
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).isPresent();
        return group.after(1);
    }

    private EffectsFixture read() {
        return read(TimerWindow.END);
    }

    @Test
    void aStoredTimerFiresOnceAtItsTimeAndTakesNoHeap() {
        assertThat(ahead().isAtHorizon()).isFalse();
        long due = group.submit("store a 3000").last().stampMillis() + 3_000;
        long last = group.leader.lastIndex();
        assertThat(group.pending().timers()).isEmpty();
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).hasValue(due);
        assertThat(group.after(2_999).leader.lastIndex()).isEqualTo(last);
        assertThat(group.after(1).fired()).containsExactly("a");
        assertThat(group.after(5_000).leader.lastIndex()).isEqualTo(last + 1);
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).isEmpty();
    }

    @Test
    void bothKindsFireInTheOrderOfTimeAndKeyAcrossTheHorizon() {
        group.submit("store b 100", "store d 100", "store f 100", "store a 200").commit();
        group.submit("schedule c 100", "schedule e 100", "schedule g 100", "schedule z 50");
        assertThat(group.after(500).fired()).containsExactly("z", "b", "c", "d", "e");
        assertThat(read().fired()).containsExactly("z", "b", "c", "d", "e", "f", "g", "a");
    }

    @Test
    void aNewLeaderDecidesNothingUntilItHasReadTheTimersThatMayBeDue() {
        ScheduledTimer overdue = new ScheduledTimer("a", 7);
        group = leading(new Stored(TreePSet.of(overdue), TimerWindow.from(0)));
        long last = group.leader.lastIndex();
        assertThat(group.submit("first").after(20_000).leader.lastIndex()).isEqualTo(last);
        assertThat(read(new ScheduledTimer("", 5)).leader.lastIndex()).isEqualTo(last);
        assertThat(read().events()).containsExactly("timer a", "first");
    }

    @Test
    void aHorizonWithoutADueTimerWakesTheLeaderButWritesNothing() {
        long horizon = LeaderRules.timeMillis(group.leader.state()) + 1_000;
        ScheduledTimer later = new ScheduledTimer("a", horizon + 9_000);
        group = leading(new Stored(TreePSet.of(later), TimerWindow.from(horizon)));
        assertThat(group.submit("early").events()).containsExactly("early");
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).hasValue(horizon);
        long last = group.after(1_000).leader.lastIndex();
        assertThat(read().leader.lastIndex()).isEqualTo(last);
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).hasValue(later.atMillis());
    }

    @Test
    void aHandlersCommandWaitsAtTheHorizonButAPlainAcknowledgementDoesNot() {
        group.submit("publish one", "publish two").commit();
        group.submit("store a 100", "store b 100", "store c 100").after(100);
        group.acknowledge("one", group.oldest("one"), "handled");
        group.acknowledge("two", group.oldest("two"), "");
        assertThat(group.pending().outboxes()).containsOnlyKeys("one");
        assertThat(read().events()).endsWith("timer c", "handled");
    }

    @Test
    void aStoredTimerThatFailsIsPostponedOnDisk() {
        long due = group.submit("store fail 100", "store z 100").last().stampMillis() + 100;
        assertThat(group.after(100).events()).endsWith("postponed fail", "timer z");
        assertThat(stored().disk()).containsExactly(new ScheduledTimer("fail", due + 1_000, 1));
        assertThat(awaitsRead()).isFalse();
        group.after(1_000);
        assertThat(stored().disk()).containsExactly(new ScheduledTimer("fail", due + 3_000, 2));
        assertThat(group.pending().timers()).isEmpty();
    }

    @Test
    void aFailingTimerInTheHeapStaysThereBesideStoredOnes() {
        long due = group.submit("schedule fail 100", "store z 100").last().stampMillis() + 100;
        assertThat(group.after(100).fired()).containsExactly("z");
        assertThat(group.pending().timers())
                .containsExactly(new ScheduledTimer("fail", due + 1_000, 1));
    }

    @Test
    void storedTimersThatRepeatStarveNoCommandAlthoughReadsTakeTime() {
        for (int i = 0; i < 7; i++) group.submit("store repeat" + i + " 100").commit();
        assertThat(group.after(100).submit("waits").events()).doesNotContain("waits");
        for (int i = 0; i < 3; i++) {
            group.after(50);
            read();
        }
        assertThat(group.events()).containsSubsequence("timer repeat6", "waits");
    }

    @Test
    void aFrozenPartitionNeitherFiresNorReadsStoredTimers() {
        group.submit("store a 100", "store b 200", "store c 300").after(100).send(Freeze.START);
        assertThat(group.after(5_000).fired()).containsExactly("a");
        assertThat(awaitsRead()).isFalse();
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).isEmpty();
        group.send(Freeze.end(group.last().id())).after(1);
        assertThat(read().fired()).containsExactly("a", "b", "c");
    }
}
