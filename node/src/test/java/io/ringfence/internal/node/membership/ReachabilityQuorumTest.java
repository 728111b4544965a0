package io.ringfence.internal.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.ReplicaId;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which members a voter downs, given the reports. Members are named like their replicas. */
class ReachabilityQuorumTest {
    private static final long FRESH_MILLIS = 500;

    /**
     * Each row lists the voters' reports: {@code r1:r2+r3} means "r1 cannot reach r2 and r3". A
     * voter that is not listed has not reported.
     */
    @ParameterizedTest(name = "{0}: of {1} voters {2} hears {3}, and downs {4}")
    @CsvSource(
            nullValues = "-",
            value = {
                "a killed node, 3, r2, r2:r1 r3:r1, r1",
                "only I miss it, 3, r2, r2:r1 r3:-, -",
                "the others miss it and I do not, 3, r2, r1:r3 r2:-, -",
                "one of three says nothing, 3, r2, r2:r1, -",
                "I am cut off, 3, r1, r1:r2+r3, -",
                "I am cut off and hear the others say so, 3, r1, r1:r2+r3 r2:r1 r3:r1, -",
                "a sick node calls all others unreachable, 3, r2, r1:r2+r3 r2:- r3:-, -",
                "all miss all, 3, r2, r1:r2+r3 r2:r1+r3 r3:r1+r2, -",
                "one link of three is cut, 3, r1, r1:r2 r2:r1 r3:-, -",
                "a service without a replica, 3, r1, r1:s1 r2:s1 r3:-, s1",
                "a service that one voter misses, 3, r1, r1:s1 r2:- r3:-, -",
                "a replica and a service at once, 3, r1, r1:r3+s1 r2:r3+s1, r3 s1",
                "two of five are killed, 5, r3, r3:r1+r2 r4:r1+r2 r5:r1+r2, r1 r2",
                "two of five are left, 5, r1, r1:r3+r4+r5 r2:r3+r4+r5, -",
                "two of five miss it, 5, r1, r1:r5 r2:r5, -",
                "three of five miss it, 5, r1, r1:r5 r2:r5 r3:r5, r5",
                "whom I miss cannot help me, 5, r1, r1:r4+r5 r2:r5 r4:r5, -",
                "who misses me cannot help me, 5, r1, r1:r5 r2:r5 r4:r5+r1, -",
                "two voters need both, 2, r1, r1:r2, -",
                "one voter alone decides, 1, r1, r1:s1, s1",
                "before any group is known, 0, r1, r1:r2 r3:r2, -",
            })
    void aMemberThatAQuorumCannotReachIsDowned(
            String what, int voters, String self, String words, String condemned) {
        ReachabilityQuorum<String> reachabilityQuorum =
                new ReachabilityQuorum<>(ReplicaId.of(self), FRESH_MILLIS);
        for (String word : words.split(" ")) hear(reachabilityQuorum, word, 0);
        assertThat(reachabilityQuorum.condemned(voters(voters), FRESH_MILLIS))
                .isEqualTo(names(condemned, " "));
    }

    /** The rest of the voters was downed. */
    @ParameterizedTest(name = "{0}: of {1} voters {2} are reached and {3} missed: lost {4}")
    @CsvSource({
        "one is downed and one is gone, 3, 1, 1, true",
        "the two others may be a quorum, 3, 1, 2, false",
        "two that reach each other are one, 3, 2, 1, false",
        "one of two is gone, 2, 1, 1, true",
        "one of five is downed, 5, 2, 2, true",
        "the others of five may be one, 5, 2, 3, false",
        "one voter alone, 1, 1, 0, false",
        "before any group is known, 0, 0, 0, false",
    })
    void theQuorumIsLostWhenNeitherSideIsAMajority(
            String what, int voters, int reached, int missed, boolean lost) {
        ReachabilityQuorum<String> reachabilityQuorum =
                new ReachabilityQuorum<>(ReplicaId.of("r1"), FRESH_MILLIS);
        assertThat(reachabilityQuorum.isQuorumLost(voters(voters), voters(reached), voters(missed)))
                .isEqualTo(lost);
    }

    /** Reports in the notation above. The last column lists the members that others vouch for. */
    @ParameterizedTest(name = "{0}: of {1} voters {2} hears {3}, and believes in {4}")
    @CsvSource(
            nullValues = "-",
            value = {
                "one link of three is cut, 3, r1, r1:r2 r2:r1 r3:-, r2",
                "nobody else says anything, 3, r1, r1:r2, -",
                "I am cut off, 3, r1, r1:r2+r3 r2:r1 r3:r1, -",
                "a killed node, 3, r2, r2:r1 r3:r1, -",
                "whom I miss cannot vouch for itself, 3, r1, r1:r2 r2:-, -",
                "who misses me cannot vouch to me, 3, r1, r1:r2 r3:r1, -",
                "a service that one voter misses, 3, r1, r1:s1 r2:- r3:-, s1",
                "one of those that I miss, 5, r1, r1:r4+r5 r2:r4 r3:r4, r5",
                "a quorum misses it and one does not, 5, r1, r1:r5 r2:r5 r3:r5 r4:-, -",
                "before any group is known, 0, r1, r1:r2 r3:-, -",
            })
    void aMemberThatAnotherVoterReachesIsVouchedFor(
            String what, int voters, String self, String words, String vouchedFor) {
        ReachabilityQuorum<String> reachabilityQuorum =
                new ReachabilityQuorum<>(ReplicaId.of(self), FRESH_MILLIS);
        for (String word : words.split(" ")) hear(reachabilityQuorum, word, 0);
        assertThat(reachabilityQuorum.vouchedFor(voters(voters), FRESH_MILLIS))
                .isEqualTo(names(vouchedFor, " "));
        assertThat(reachabilityQuorum.vouchedFor(voters(voters), FRESH_MILLIS + 1)).isEmpty();
    }

    private static void hear(
            ReachabilityQuorum<String> reachabilityQuorum, String word, long nowMillis) {
        String[] parts = word.split(":");
        Set<String> unreached = parts[1].equals("-") ? Set.of() : names(parts[1], "\\+");
        reachabilityQuorum.recordReport(ReplicaId.of(parts[0]), parts[0], unreached, nowMillis);
    }

    private static Set<String> names(String text, String separator) {
        return text == null ? Set.of() : new HashSet<>(Arrays.asList(text.split(separator)));
    }

    private static Set<ReplicaId> voters(int count) {
        List<String> all = List.of("r1", "r2", "r3", "r4", "r5");
        return new HashSet<>(all.subList(0, count).stream().map(ReplicaId::of).toList());
    }

    @Test
    void anExpiredReportDoesNotCount() {
        ReachabilityQuorum<String> reachabilityQuorum =
                new ReachabilityQuorum<>(ReplicaId.of("r2"), FRESH_MILLIS);
        hear(reachabilityQuorum, "r3:r1", 0);
        hear(reachabilityQuorum, "r2:r1", 501);
        assertThat(reachabilityQuorum.condemned(voters(3), 501)).isEmpty();
        hear(reachabilityQuorum, "r3:r1", 502);
        assertThat(reachabilityQuorum.condemned(voters(3), 502)).containsExactly("r1");
    }

    @Test
    void aRetractedReportDoesNotCount() {
        ReachabilityQuorum<String> reachabilityQuorum =
                new ReachabilityQuorum<>(ReplicaId.of("r2"), FRESH_MILLIS);
        hear(reachabilityQuorum, "r3:r1", 0);
        hear(reachabilityQuorum, "r3:-", 10);
        hear(reachabilityQuorum, "r2:r1", 20);
        assertThat(reachabilityQuorum.condemned(voters(3), 20)).isEmpty();
    }

    @Test
    void aVoterReportsWhileAnyMemberIsUnreachable() {
        ReachabilityQuorum<String> reachabilityQuorum =
                new ReachabilityQuorum<>(ReplicaId.of("r3"), FRESH_MILLIS);
        hear(reachabilityQuorum, "r3:-", 0);
        assertThat(reachabilityQuorum.anyReportsUnreachable(voters(3), 0)).isFalse();
        hear(reachabilityQuorum, "r1:r2", 0);
        assertThat(reachabilityQuorum.anyReportsUnreachable(voters(3), 500)).isTrue();
        assertThat(reachabilityQuorum.anyReportsUnreachable(voters(3), 501)).isFalse();
        hear(reachabilityQuorum, "r1:-", 100);
        assertThat(reachabilityQuorum.anyReportsUnreachable(voters(3), 100)).isFalse();
    }

    @Test
    void repeatedReportsOfAVoterCountOnce() {
        ReachabilityQuorum<String> reachabilityQuorum =
                new ReachabilityQuorum<>(ReplicaId.of("r1"), FRESH_MILLIS);
        for (int i = 0; i < 5; i++) hear(reachabilityQuorum, "r1:r5", i);
        for (int i = 0; i < 5; i++) hear(reachabilityQuorum, "r2:r5", i);
        assertThat(reachabilityQuorum.condemned(voters(5), 5)).isEmpty();
    }
}
