package io.ringfence.protocol.internal.simulation;

import static io.ringfence.protocol.internal.simulation.ScriptTest.files;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.replica.Mutant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs {@code testdata/mutants/*.txt}. Each script is the shortest schedule that violates a
 * property when one safety rule is disabled. Scripts cover the rules that random seeds rarely
 * exercise (F20), and all rules for membership changes (M12). With the rule enabled, the same steps
 * are safe and the group makes progress. {@code -Drewrite} records the output again.
 */
class MutantScriptTest {
    private static final Path DIRECTORY = Path.of("testdata", "mutants");
    private static final Pattern MUTANT = Pattern.compile("(?m)^mutant (\\w+) (\\d+.*)$");
    private static final Pattern REPLICA = Pattern.compile("^(r\\d) term=\\d+ vote=\\S+ (.*)$");

    /** Heals all faults, after which the remaining replicas must form one group again. */
    private static final String GO_ON = "\n\nquiet\nmend r1\nloud\nshow voters\n----\n";

    @TestFactory
    @DisplayName("F20 M12 Without its rule, each schedule violates a property")
    Stream<DynamicTest> withoutItsRule() throws IOException {
        return files(DIRECTORY).map(f -> DynamicTest.dynamicTest(title(f), () -> checkHarm(f)));
    }

    @TestFactory
    @DisplayName("M10 With its rule each schedule ends well")
    Stream<DynamicTest> withItsRule() throws IOException {
        return files(DIRECTORY).map(f -> DynamicTest.dynamicTest(title(f), () -> checkNoHarm(f)));
    }

    @Test
    void everyMutantThatSeedsMissHasAScript() throws IOException {
        List<String> scripted = files(DIRECTORY).map(MutantScriptTest::name).toList();
        for (Mutant m : MutantTest.SCRIPTED) assertThat(scripted).contains(m.name());
    }

    @Test
    @DisplayName("M12 Each rule for membership changes has a schedule that needs it")
    void rulesForChangesHaveScripts() throws IOException {
        List<String> scripted = files(DIRECTORY).map(MutantScriptTest::name).toList();
        for (Mutant m : MutantTest.OF_MEMBERS) assertThat(scripted).contains(m.name());
    }

    private static String name(Path file) {
        return file.getFileName().toString().replace(".txt", "");
    }

    private static String title(Path file) {
        return ScriptTest.title(ScriptTest.read(file)) + " (" + name(file) + ")";
    }

    private static void checkHarm(Path file) throws IOException {
        String text = Files.readString(file);
        assertThat(MUTANT.matcher(text).results().map(m -> m.group(1))).containsExactly(name(file));
        String now = Script.run(text);
        List<String> lines = now.lines().toList();
        assertThat(lines.get(lines.size() - 1)).startsWith("VIOLATION ");
        if (System.getProperty("rewrite") != null) Files.writeString(file, now);
        else assertThat(now).isEqualTo(text);
    }

    private static void checkNoHarm(Path file) throws IOException {
        String real = MUTANT.matcher(Files.readString(file)).replaceFirst("replicas $2");
        String now = Script.run(real + GO_ON);
        assertThat(now).doesNotContain("VIOLATION");
        String end = now.substring(now.lastIndexOf("----"));
        assertThat(end).contains("Serving epoch=");
        List<String> states = end.lines().flatMap(MutantScriptTest::state).distinct().toList();
        assertThat(states).as("all replicas are equal, and voters: " + end).hasSize(1);
        assertThat(states.get(0))
                .matches("last=\\S+ commit=\\d+( snapshot=\\S+)?" + " applied=\\d+");
    }

    /**
     * The part of a replica's line on which all replicas must agree in the end. A rebuilt replica
     * lacks the older snapshot, and the entries after it.
     */
    private static Stream<String> state(String line) {
        return REPLICA.matcher(line)
                .results()
                .map((MatchResult m) -> m.group(2).replaceAll(" (base|before)=\\S+", ""));
    }
}
