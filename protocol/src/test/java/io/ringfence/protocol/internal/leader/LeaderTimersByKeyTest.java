package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.session.Decider;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.values.Program;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A leader with a backlog of timers. The timer {@code a.1} belongs to the key {@code @a}. */
class LeaderTimersByKeyTest {
    private final Decider<String> plain = EffectsFixture.state().machine();
    private final Set<String> onDisk = new TreeSet<>();
    private PendingEffects found = PendingEffects.NONE;
    private EffectsFixture group;

    private final class Machine implements Decider<String> {
        @Override
        public EncodedDecision<String> decide(String state, Entry command, int version) {
            return plain.decide(state, command, version);
        }

        @Override
        public EncodedDecision<String> onTimer(
                String state, String key, EntryId id, long stampMillis, int version) {
            return plain.onTimer(state, key, id, stampMillis, version);
        }

        @Override
        public boolean isLoaded(String state, Payload command) {
            return !onDisk.contains(command.utf8());
        }

        @Override
        public boolean isLoaded(String state, ScheduledTimer timer) {
            return !onDisk.contains(timer.key());
        }

        @Override
        public Optional<String> keyOf(Payload command) {
            return plain.keyOf(command);
        }

        @Override
        public boolean hasTimersByKey() {
            return true;
        }

        @Override
        public List<ScheduledTimer> timersOf(String state, Payload command, PendingEffects heap) {
            String prefix = keyOf(command).orElseThrow() + ".";
            return heap.timers().stream().filter(timer -> timer.key().startsWith(prefix)).toList();
        }
    }

    /** Each call's timers are later than those before, and all are overdue. */
    private void overdue(String key, int count) {
        for (int i = 0; i < count; i++) {
            found = found.with(new ScheduledTimer(key + "." + i, found.timers().size()));
        }
    }

    private void lead() {
        Program all = new Program(false, 1, Feature.TIMERS_BY_KEY.format());
        var state = new DecidingState<>(new Machine(), "", Sessions.NONE, all.format(), found, 0);
        group = new EffectsFixture(all, state);
    }

    /** The first timer waits for the disk, and with it all that no request needs. */
    private void leadBlocked() {
        onDisk.add(found.nextTimer().orElseThrow().key());
        lead();
    }

    private void commit(int times) {
        for (int i = 0; i < times; i++) group.commit();
    }

    private List<String> commands() {
        return group.events().stream().filter(event -> event.startsWith("@")).toList();
    }

    @Test
    void aCommandFollowsItsOwnTimersAndWaitsForNoReadOfOthers() {
        overdue("other", 20);
        overdue("a", 2);
        leadBlocked();

        assertThat(group.submit("@b", "@a").events())
                .containsExactly("@b", "timer a.0", "timer a.1", "@a");
    }

    @Test
    void timersWaitForNoReadOfACommand() {
        overdue("other", 20);
        onDisk.add("@a");
        lead();

        assertThat(group.submit("@a").after(2_000).fired()).hasSize(20);
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).isEmpty();
        onDisk.clear();
        assertThat(group.after(1).events()).endsWith("@a");
    }

    @Test
    void commandsAndTimersAlternateWhileBothWaitForRoom() {
        overdue("other", 100);
        lead();
        int before = group.after(1).events().size();
        for (int i = 0; i < 10; i++) group.submit("@a");
        commit(5);

        List<String> events = group.events().subList(before, before + 20);
        for (int i = 0; i < events.size(); i++) {
            assertThat(events.get(i)).startsWith(i % 2 == 0 ? "@a" : "timer other");
        }
    }

    @Test
    void aKeyWithManyTimersLetsOtherKeysPassAndKeepsTheOrderOfItsCommands() {
        overdue("other", 1);
        overdue("a", 30);
        leadBlocked();
        group.submit("@a first", "@b", "@a second", "@c");
        commit(10);

        assertThat(commands()).containsExactly("@b", "@c", "@a first", "@a second");
        assertThat(group.events())
                .containsSubsequence("@c", "timer a.10")
                .endsWith("timer a.29", "@a first", "@a second");
    }

    @Test
    void aMessageWithManyTimersLetsCommandsPassButNoMessage() {
        overdue("other", 1);
        overdue("a", 30);
        leadBlocked();
        EventId first = new EventId(EntryId.of(1, 1), 0);
        EventId second = new EventId(EntryId.of(1, 2), 0);
        group.submit("@a", new Envelope(7, EventId.ZERO, first, 1).around(Metadata.NONE));
        group.submit("@b", new Envelope(7, first, second, 1).around(Metadata.NONE));
        group.submit("@c");
        commit(10);

        assertThat(commands()).containsExactly("@c", "@a", "@b");
    }

    @Test
    void manyOwnTimersThatRepeatAtOnceStarveNoCommand() {
        overdue("other", 1);
        overdue("again", 10);
        leadBlocked();
        group.submit("@again");
        for (int i = 0; i < 10; i++) group.after(10).submit("@b");

        assertThat(commands()).contains("@again");
    }

    @Test
    void anOwnTimerThatFailsIsPostponedAndTheCommandProceeds() {
        overdue("other", 1);
        found = found.with(new ScheduledTimer("fail-a.0", 5));
        leadBlocked();

        assertThat(group.submit("@fail-a").events()).containsExactly("@fail-a");
        assertThat(group.pending().timer("fail-a.0").orElseThrow().failures()).isOne();
    }

    @Test
    void aCrowdedNodeHoldsNoCommandDuringABacklog() {
        overdue("other", 1);
        leadBlocked();
        group.leader.on(new Local.Hold());

        assertThat(group.submit("@a").events()).containsExactly("@a");
    }

    @Test
    void aBacklogLeavesRoomInTheLogForLargeCommands() {
        overdue("other", 2_000);
        lead();
        LogRoom room = new LogRoom(0, new LogLimit(32 * 1_024, false));
        Report limited =
                new Report(List.of(), Optional.empty(), false, Optional.empty(), false, room);
        for (int i = 0; i < 200; i++) {
            long last = group.leader.lastIndex();
            group.leader.reported(R1, last, limited).reported(R2, last, limited).after(1);
        }
        assertThat(group.pending().timers()).isNotEmpty();
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).isEmpty();

        assertThat(group.submit("@a " + "x".repeat(500)).rejections()).isEmpty();
        assertThat(commands()).hasSize(1);
    }
}
