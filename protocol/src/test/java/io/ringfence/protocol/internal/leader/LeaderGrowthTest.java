package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.Local;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the leader of a full group accepts. */
class LeaderGrowthTest {
    private static final SessionLimits LIMITS = new SessionLimits(60_000, 3, 4, 1_000);
    private static final EntryId SESSION = EntryId.of(1, 1);

    private final EffectsFixture group = new EffectsFixture();

    @ParameterizedTest
    @CsvSource({
        "GROWS, GIVING_BACK, true",
        "GROWS, FULL, false",
        "UNKNOWN, FULL, true",
        "UNKNOWN, CRITICAL, false",
        "NONE, CRITICAL, true",
        "SHRINKS, CRITICAL, true",
        "fail GROWS, CRITICAL, true",
        "GROWS harmless, CRITICAL, true",
        "SHRINKS harmful, FULL, false",
        "fail harmful, CRITICAL, true",
        "schedule new 500, FULL, false",
        "schedule old 500, CRITICAL, true",
        "schedule new 500 SHRINKS, CRITICAL, true",
        "cancel old, CRITICAL, true",
        "publish out, FULL, false",
        "publish out SHRINKS, CRITICAL, true"
    })
    void aCommandIsJudgedByItsGrowth(String command, HeapLevel level, boolean accepted) {
        group.submit("schedule old 9000").leader.heap(R3, level);
        Replication before = group.leader.replication();

        group.submit(command);

        assertThat(group.leader.actions(LeaderAction.Accept.class)).hasSize(accepted ? 1 : 0);
        assertThat(group.rejections()).hasSize(accepted ? 0 : 1).allMatch(Rejection::full);
        assertThat(group.leader.replication().equals(before)).isEqualTo(!accepted);
    }

    @Test
    void theRejectionNamesTheNodeItsFiguresAndTheRemedy() {
        group.leader.heap(R2, HeapLevel.CRITICAL);

        assertThat(group.submit("GROWS").rejections().get(0).reason())
                .isEqualTo(
                        "r2 is full: it has used 75 % of its heap (384 of 512 MiB), so the group"
                                + " takes no more data. Delete data, or give the node more heap"
                                + " (-Xmx)");
        assertThat(group.submit("UNKNOWN").rejections().get(0).reason()).contains("mayGrow");
    }

    @Test
    void sessionsSnapshotsAndReadsNeedNoRoom() {
        group.leader.heap(R1, HeapLevel.CRITICAL);

        group.leader.on(
                List.of(
                        new Local.OpenSession(1, LIMITS),
                        new Local.CloseSession(2, SESSION),
                        new Local.MarkSnapshot(3),
                        new Local.Read(4)));

        assertThat(group.rejections()).isEmpty();
        assertThat(group.leader.actions(LeaderAction.Accept.class)).hasSize(3);
    }

    @Test
    void aSessionGivesARetryItsAnswerAndForgetsARejectedCommand() {
        group.leader.on(new Local.OpenSession(1, LIMITS));
        EntryId session = group.last().id();
        group.leader.on(command(session, 1)).heap(R1, HeapLevel.FULL);

        assertThat(rejections(group.leader.on(command(session, 1)))).isEmpty();
        assertThat(rejections(group.leader.on(command(session, 2)))).hasSize(1);
        assertThat(group.events()).containsExactly("GROWS 1");

        group.leader.heap(R1, HeapLevel.ROOM).on(command(session, 2));
        assertThat(group.events()).containsExactly("GROWS 1", "GROWS 2");
    }

    @Test
    void aTimerThatGrowsIsPostponedUntilThereIsRoom() {
        group.submit("schedule GROWS 100", "schedule SHRINKS 100", "schedule again 100").commit();

        group.leader.heap(R3, HeapLevel.CRITICAL).after(100);

        assertThat(group.fired()).containsExactly("SHRINKS", "again");
        assertThat(group.pending().timers()).extracting(ScheduledTimer::key).contains("GROWS");
        assertThat(group.after(1_500).fired()).containsOnlyOnce("GROWS");
    }

    @Test
    void anEventStaysInItsOutboxWhileItsCommandHasNoRoom() {
        EventId first = group.submit("publish out", "publish out").oldest("out");
        group.leader.heap(R2, HeapLevel.CRITICAL);

        assertThat(group.acknowledge("out", first, "GROWS").rejections())
                .singleElement()
                .matches(Rejection::full);
        assertThat(group.oldest("out")).isEqualTo(first);

        assertThat(group.acknowledge("out", first, "SHRINKS").rejections()).isEmpty();
        assertThat(group.acknowledge("out", first, "GROWS").rejections()).isEmpty();
        assertThat(group.acknowledge("out", group.oldest("out"), "").rejections()).isEmpty();
        assertThat(group.pending().outbox("out").size()).isZero();
        assertThat(group.events()).doesNotContain("GROWS");
    }

    /** A state machine whose replicas decide. The local replica has answered command 1. */
    private record Plain(Index applied) implements SpeculativeState {
        @Override
        public Prepared decide(Entry command, int version) {
            return new Prepared(command, this);
        }

        @Override
        public Growth growth(Payload command, Prepared prepared) {
            return Growth.GROWS;
        }

        @Override
        public Optional<Seen> seen(InSession command) {
            return Optional.of(new Seen(applied, command.sequence() == 1));
        }

        @Override
        public SpeculativeState after(Entry entry) {
            return this;
        }
    }

    @Test
    void withoutDecisionsARetryPassesIfItWasAnsweredOrIsInTheLog() {
        LeaderFixture leader = LeaderFixture.serving("1/1").deciding(new Plain(Index.of(2)));
        leader.on(command(SESSION, 2)).heap(R2, HeapLevel.FULL);

        assertThat(rejections(leader.on(command(SESSION, 1)))).isEmpty();
        assertThat(rejections(leader.on(command(SESSION, 2)))).isEmpty();
        assertThat(rejections(leader.on(command(SESSION, 3))))
                .singleElement()
                .matches(Rejection::full);
        assertThat(rejections(leader.on(command(EntryId.of(1, 2), 2)))).hasSize(1);
    }

    @Test
    void whileTheLocalReplicaIsFarBehindACommandOfASessionIsToBeRetried() {
        LeaderFixture leader = LeaderFixture.serving("1/1").deciding(new Plain(Index.ZERO));
        while (leader.lastIndex() <= LeaderFixture.SETTINGS.pendingEntriesMax()) {
            leader.propose(1).heap(R1, HeapLevel.ROOM).heap(R2, HeapLevel.ROOM);
        }

        leader.heap(R2, HeapLevel.FULL).on(command(SESSION, 3));

        assertThat(rejections(leader))
                .containsExactly(
                        new Rejection.Overloaded(LeaderFixture.SETTINGS.heartbeatMillis()));
    }

    private static Local.Propose command(EntryId session, long sequence) {
        InSession numbered = new InSession(session, sequence, 1);
        return new Local.Propose(
                sequence, Payload.utf8("GROWS " + sequence), Optional.of(numbered));
    }

    private static List<Rejection> rejections(LeaderFixture leader) {
        return leader.actions(LeaderAction.Reject.class).stream()
                .map(LeaderAction.Reject::rejection)
                .toList();
    }
}
