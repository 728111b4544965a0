package io.ringfence.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunningTurnTest {
    @TempDir Path directory;

    @Test
    void thoseThatWaitGoOnByTurns() throws Exception {
        List<RunningTurn> turns = List.of(start("a", "1 2 3", 0), start("b", "1 2 3", 0));
        RunningTurn.interleave(turns);
        assertThat(order()).content().isEqualToIgnoringNewLines("a1b1b2a2a3b3");
        for (RunningTurn turn : turns) {
            assertThat(turn.results()).map(Result::value).containsExactly(1.0, 2.0, 3.0);
        }
    }

    @Test
    void oneThatFailsHoldsNobodyUp() throws Exception {
        RunningTurn failing = start("a", "1", 1);
        RunningTurn other = start("b", "1 2", 0);
        RunningTurn.interleave(List.of(failing, other));
        assertThatIOException().isThrownBy(failing::results).withMessage("a was not measured");
        assertThat(other.results()).hasSize(2);
    }

    private RunningTurn start(String system, String values, int exitCode) throws IOException {
        String script =
                """
                for n in $2; do
                    echo waiting; read -r turn
                    echo "$1$n" >>"$0"; printf 'result\\tspeed\\t%s\\n' "$n"
                done
                exit "$3"
                """;
        String file = order().toString();
        return RunningTurn.start(
                system, List.of("sh", "-c", script, file, system, values, "" + exitCode));
    }

    private Path order() {
        return directory.resolve("order");
    }
}
