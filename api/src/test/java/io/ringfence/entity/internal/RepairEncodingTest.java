package io.ringfence.entity.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.entity.internal.Repair.Replaces;
import io.ringfence.entity.internal.encoding.Frames;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** In a rolling upgrade, a repair passes between this build and {@code abdd78a3}. */
class RepairEncodingTest {
    private static final String ID = "account/17";
    private static final String DIGEST = "9f86d081884c7d65";

    /** That leader rejects any other code, but would ignore the frames that it does not know. */
    @Test
    void aStateIsNeverSentWithACodeThatAnEarlierLeaderKnows() {
        GivenState state = new GivenState("{}", 2, true);
        Optional<SortedMap<String, Long>> timers = Optional.of(new TreeMap<>(Map.of("fee", 5L)));
        Repair[] repairs = {
            new Repair.Replace(ID, state, DIGEST),
            new Repair.Import(ID, Optional.of(state), Optional.empty(), Replaces.NEVER, "", 0),
            new Repair.Import(ID, Optional.of(state), timers, Replaces.ALWAYS, DIGEST, 300),
            new Repair.Import(ID, Optional.of(state), timers, Replaces.IF_LATER, "", 300)
        };

        for (Repair repair : repairs) {
            String code = Frames.text(Frames.split(repair.bytes(), 1).get(0));
            assertThat(code).isNotIn("R", "D", "I", "O");
            assertThat(Repair.of(repair.bytes())).isEqualTo(repair);
        }
    }

    @Test
    void aStateFromAnEarlierNodeNamesNoRevisionAndLeavesTheTimers() {
        GivenState unnamed = new GivenState("{}", GivenState.UNNAMED, false);

        assertThat(fromEarlierNode("R", DIGEST)).isEqualTo(new Repair.Replace(ID, unnamed, DIGEST));
        assertThat(fromEarlierNode("O", ""))
                .isEqualTo(
                        new Repair.Import(
                                ID,
                                Optional.of(unnamed),
                                Optional.empty(),
                                Replaces.ALWAYS,
                                "",
                                0));
    }

    private static Repair fromEarlierNode(String code, String digest) {
        return Repair.of(
                Frames.join(
                        Stream.of(code, ID, "{}", digest)
                                .map(Frames::bytes)
                                .toArray(byte[][]::new)));
    }
}
