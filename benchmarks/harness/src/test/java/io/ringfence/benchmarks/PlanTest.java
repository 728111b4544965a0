package io.ringfence.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class PlanTest {
    @TempDir Path root;

    @Test
    void systemsTakeTurns() {
        assertThat(
                        systems(
                                "--systems=ringfence,ringfence-http,jraft",
                                "--figures=writes,idle,commands"))
                .containsExactly(
                        "ringfence",
                        "ringfence-http",
                        "jraft",
                        "ringfence",
                        "jraft",
                        "ringfence",
                        "ringfence",
                        "ringfence-http",
                        "jraft",
                        "ringfence",
                        "jraft",
                        "ringfence");
    }

    @Test
    void interleavedSystemsRunTogetherAndRepeatEachLoad() {
        Plan plan = new Plan();
        new CommandLine(plan)
                .parseArgs("--systems=ringfence,jraft", "--figures=writes", "--interleave=2");
        Path benchmarks = root.resolve("benchmarks");
        assertThat(plan.together(benchmarks)).isEqualTo(2);
        assertThat(plan.turns(benchmarks))
                .hasSize(4)
                .allMatch(turn -> turn.arguments().contains("1,1,64,64,512,512"));
    }

    @Test
    void sizesAreOfRingfenceAlone() {
        assertThat(systems("--rounds=1", "--figures=sizes")).containsExactly("ringfence");
    }

    @Test
    void wrkRunsBesideTheClientLibraryAlone() {
        assertThat(systems("--rounds=1", "--figures=wrk", "--systems=jraft,ringfence-client-tls"))
                .containsExactly("ringfence-client-tls");
    }

    @Test
    void aBaselineFollowsRingfence() throws Exception {
        Path clone = root.resolve("before");
        Files.createDirectories(clone.resolve("node/target"));
        Files.createFile(clone.resolve("node/target/ringfence.jar"));
        assertThat(
                        systems(
                                "--baseline=" + clone,
                                "--rounds=1",
                                "--figures=reads",
                                "--systems=ringfence-http,jraft"))
                .containsExactly("ringfence-http", "baseline-http", "jraft");
    }

    @Test
    void severalBaselinesAreNamedByTheirDirectories() throws Exception {
        for (String name : List.of("one", "two")) {
            Files.createFile(
                    Files.createDirectories(root.resolve(name + "/node/target"))
                            .resolve("ringfence.jar"));
        }
        String both = "--baseline=" + root.resolve("one") + "," + root.resolve("two");
        assertThat(systems(both, "--rounds=1", "--figures=writes", "--systems=ringfence"))
                .containsExactly("ringfence", "one", "two");
    }

    @Test
    void eachNumberOfKeysIsARunOfItsOwn() {
        assertThat(
                        systems(
                                "--rounds=1",
                                "--figures=delays",
                                "--keys=10,1000",
                                "--systems=jraft,ringfence-delayed"))
                .containsExactly("ringfence-delayed", "ringfence-delayed");
    }

    @Test
    void jarsTakeTurnsAtFailover() throws Exception {
        Path old = Files.createFile(root.resolve("old.jar"));
        assertThat(systems("--rounds=2", "--figures=failover", "--jars=" + old))
                .containsExactly("ringfence", "old.jar", "ringfence", "old.jar");
    }

    @ParameterizedTest
    @CsvSource({
        "--systems=raft, no system 'raft'; there are ringfence",
        "--figures=speed, --figures has to be of writes",
        "--outstanding=0, --outstanding has to be 1 or more",
        "--interleave=3, 'of writes, mixed and reads with --interleave'",
        "'--value-bytes=1,2', with --interleave or several --value-bytes",
        "--servers=1, or 1 for the writes and reads of accounts",
        "--seconds=0, --seconds has to be 1 or more",
        "--warm-up-seconds-max=-1, --warm-up-seconds-max has to be 0 or more",
        "--kills=0, --kills has to be 1 or more",
        "--jars=missing.jar, --jars has to be files that exist",
        "--baseline=., a clone of Ringfence whose jar is built"
    })
    void whatMakesNoSenseIsRefusedWithWhatWould(String option, String said) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> systems(option))
                .withMessageContaining(said);
    }

    private List<String> systems(String... options) {
        Plan plan = new Plan();
        new CommandLine(plan).parseArgs(options);
        return plan.turns(root.resolve("benchmarks")).stream().map(Turn::system).toList();
    }
}
