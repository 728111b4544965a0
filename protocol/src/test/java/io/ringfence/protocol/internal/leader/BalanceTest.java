package io.ringfence.protocol.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.ReplicaId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BalanceTest {
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final ReplicaId R2 = ReplicaId.of("r2");
    private static final ReplicaId R3 = ReplicaId.of("r3");
    private static final List<ReplicaId> ALL = List.of(R1, R2, R3);

    private static SortedMap<String, ReplicaId> leaders(ReplicaId... each) {
        SortedMap<String, ReplicaId> leaders = new TreeMap<>();
        for (ReplicaId leader : each) leaders.put("g%02d".formatted(leaders.size()), leader);
        return leaders;
    }

    private static Optional<Balance.Move> next(
            ReplicaId here, SortedMap<String, ReplicaId> leaders) {
        return Balance.next(here, leaders, ALL, "");
    }

    @Test
    void onlyTheNodeWithTheMostLeadersTransfersOne() {
        SortedMap<String, ReplicaId> leaders = leaders(R1, R1, R1, R2, R2, R3);
        assertThat(next(R1, leaders)).contains(new Balance.Move("g00", R3));
        assertThat(next(R2, leaders)).isEmpty();
        assertThat(next(R3, leaders)).isEmpty();
    }

    @Test
    void onlyOneOfTwoTiedNodesTransfersALeader() {
        SortedMap<String, ReplicaId> leaders = leaders(R2, R2, R3, R3);
        assertThat(next(R2, leaders)).contains(new Balance.Move("g00", R1));
        assertThat(next(R3, leaders)).isEmpty();
    }

    @Test
    void aDifferenceOfOneIsTolerated() {
        assertThat(next(R1, leaders(R1, R1, R2, R3))).isEmpty();
        assertThat(next(R1, leaders(R1))).isEmpty();
    }

    @Test
    void aNodeThatCannotLeadGetsNone() {
        SortedMap<String, ReplicaId> leaders = leaders(R1, R1, R1, R2);
        assertThat(Balance.next(R1, leaders, List.of(R1, R2), ""))
                .contains(new Balance.Move("g00", R2));
        assertThat(Balance.next(R1, leaders, List.of(R1), "")).isEmpty();
    }

    @Test
    void anotherGroupIsTriedAfterAFailedTransfer() {
        SortedMap<String, ReplicaId> leaders = leaders(R1, R1, R1);
        assertThat(Balance.next(R1, leaders, ALL, "g00")).contains(new Balance.Move("g01", R2));
        assertThat(Balance.next(R1, leaders, ALL, "g02")).contains(new Balance.Move("g00", R2));
    }

    /** For any initial placement, and any number of groups. */
    @Test
    void leadersEndUpEvenlySpread() {
        for (int groups = 0; groups < 20; groups++) {
            SortedMap<String, ReplicaId> leaders =
                    leaders(Stream.generate(() -> R2).limit(groups).toArray(ReplicaId[]::new));
            for (int moves = 0; moves < groups; moves++) {
                for (ReplicaId node : ALL) {
                    next(node, leaders).ifPresent(move -> leaders.put(move.group(), move.to()));
                }
            }
            int fair = groups / ALL.size();
            for (ReplicaId node : ALL) {
                assertThat(leaders.values().stream().filter(node::equals).count())
                        .isBetween((long) fair, fair + 1L);
                assertThat(next(node, leaders)).isEmpty();
            }
        }
    }
}
