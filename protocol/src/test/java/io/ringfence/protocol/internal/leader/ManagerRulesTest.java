package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.internal.leader.ManagerAction.CheckIn;
import io.ringfence.protocol.internal.leader.ManagerAction.ReportLost;
import io.ringfence.protocol.internal.leader.ManagerAction.StartLeader;
import io.ringfence.protocol.internal.leader.ManagerAction.StopLeader;
import io.ringfence.protocol.internal.leader.ManagerMessage.Check;
import io.ringfence.protocol.internal.leader.ManagerMessage.LeaderDiscovered;
import io.ringfence.protocol.internal.leader.ManagerMessage.Leave;
import io.ringfence.protocol.internal.leader.ManagerMessage.NodeLost;
import io.ringfence.protocol.internal.leader.ManagerMessage.RemoteLeaderStopped;
import io.ringfence.protocol.internal.leader.ManagerMessage.TakeOver;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The manager at r1, whose turn is the first, while its replica follows L2 at r2. */
class ManagerRulesTest {
    private static final Candidacy.Times TIMES = new Candidacy.Times(3_200, 200, 2_500, 100);
    private static final long TICK_MILLIS = 50;
    private static final Set<ReplicaId> ALL = new TreeSet<>(List.of(R1, R2, R3));

    private enum Obstacle {
        READ_ONLY,
        NOT_A_MEMBER,
        NOT_A_VOTER,
        NOT_REPLAYED,
        RECOVERING,
        LEAVING
    }

    private ManagerRules rules = new ManagerRules(R1, TIMES, TICK_MILLIS, false);
    private ManagerState state = ManagerState.INITIAL;
    private Optional<ReplicaState> replica = Optional.of(Replicas.voter(R1, 1, "1/1"));
    private Set<ReplicaId> voters = ALL;
    private boolean member = true;
    private long nowMillis = 10_000;

    @BeforeEach
    void follow() {
        on(new LeaderDiscovered(L2, false, false));
        assertThat(on(new Check())).containsExactly(new CheckIn(TIMES.silence() / 4));
    }

    @Test
    void aLostLeaderIsReplacedAtOnce() {
        ManagerState.Loss loss = new ManagerState.Loss(R2, nowMillis);
        assertThat(on(new NodeLost(R2)))
                .startsWith(new ReportLost(R2))
                .contains(new StartLeader(Optional.empty(), Optional.of(loss)));
    }

    @Test
    void theLossOfAFollowerStartsNoLeader() {
        assertThat(on(new NodeLost(R3))).containsExactly(new ReportLost(R3));
    }

    @Test
    void aStoppedLeadersSuccessorHasAnElectionTimeout() {
        assertThat(on(new RemoteLeaderStopped()))
                .containsExactly(new ReportLost(R2), new CheckIn(TICK_MILLIS));
        nowMillis += TIMES.election() - 1;
        assertThat(on(new Check())).noneMatch(StartLeader.class::isInstance);
        nowMillis++;
        assertThat(on(new Check())).contains(new StartLeader(Optional.of(L2), Optional.empty()));
    }

    @Test
    void aNodeTakesOverOnlyOnce() {
        assertThat(on(new TakeOver(L2)))
                .containsExactly(
                        new ReportLost(R2), new StartLeader(Optional.of(L2), Optional.empty()));
        assertThat(on(new TakeOver(L2))).isEmpty();
    }

    @Test
    void theLocalLeaderStopsForAnotherUnlessItIsAhead() {
        on(new TakeOver(L2));
        assertThat(on(new LeaderDiscovered(L2, false, true))).isEmpty();
        assertThat(on(new LeaderDiscovered(L2, false, false))).containsExactly(new StopLeader());
    }

    @ParameterizedTest
    @EnumSource
    void aNodeThatMayNotLeadStartsNoLeader(Obstacle obstacle) {
        switch (obstacle) {
            case READ_ONLY -> rules = new ManagerRules(R1, TIMES, TICK_MILLIS, true);
            case NOT_A_MEMBER -> member = false;
            case NOT_A_VOTER -> voters = new TreeSet<>(List.of(R2, R3));
            case NOT_REPLAYED -> replica = Optional.empty();
            case RECOVERING -> replica = Optional.of(Replicas.recovering(R1, 1));
            case LEAVING -> on(new Leave());
        }
        assertThat(on(new TakeOver(L2))).isEmpty();
        assertThat(on(new NodeLost(R2))).noneMatch(StartLeader.class::isInstance);
    }

    private List<ManagerAction> on(ManagerMessage message) {
        Optional<ManagerView.Replica> seen =
                replica.map(s -> new ManagerView.Replica(s, VolatileState.NONE, Candidates.NONE));
        ManagerView view = new ManagerView(nowMillis, 0, seen, voters, ALL, ALL, member);
        ManagerRules.ManagerDecision decision = rules.on(state, view, message);
        state = decision.state();
        return decision.actions();
    }
}
