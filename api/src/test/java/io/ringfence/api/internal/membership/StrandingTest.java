package io.ringfence.api.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.internal.membership.Stranding.Port;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StrandingTest {
    private static final int NEVER = 0;

    private final Stranding stranding = new Stranding();

    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "true,  RUNNING, RUNNING, 15, the nodes were killed and have restarted",
        "true,  RUNNING, CLOSED,  15, a dead member keeps a restarted node out",
        "false, RUNNING, CLOSED,  15, the nodes have left and formed another cluster",
        "true,  CLOSED,  CLOSED,  60, the nodes were killed and may have moved",
        "true,  PAUSED,  CLOSED,  0,  a node is paused",
        "false, CLOSED,  CLOSED,  0,  the nodes have left or have not started yet"
    })
    void aServiceEndsOnlyIfTheNodesWillNotComeBackToIt(
            boolean unreachable, Port one, Port other, int endsAt, String what) {
        assertThat(checksUntilEnd(1_000, unreachable, List.of(one, other)))
                .as(what)
                .isEqualTo(endsAt);
    }

    @Test
    void aNodeThatJoinsInTimeEndsTheCount() {
        for (int restart = 0; restart < 10; restart++) {
            assertThat(checksUntilEnd(14, true, List.of(Port.RUNNING))).isEqualTo(NEVER);
            stranding.reset();
        }
    }

    private int checksUntilEnd(int atMost, boolean unreachable, List<Port> ports) {
        return IntStream.rangeClosed(1, atMost)
                .filter(check -> stranding.check(unreachable, ports).isPresent())
                .findFirst()
                .orElse(NEVER);
    }
}
