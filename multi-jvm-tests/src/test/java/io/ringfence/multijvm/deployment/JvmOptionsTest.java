package io.ringfence.multijvm.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The JVM options in the launcher and the documents, with each installed JDK. */
class JvmOptionsTest {
    private static final List<String> FILES =
            List.of("ringfence", "deploy/Containerfile", "deploy/ringfence.service");

    /** Matches complete options, except those that name a temporary file. */
    private static final Pattern OPTION =
            Pattern.compile("(?<=[\\s\"`(])(?:-XX:|--sun-)[\\w+:=-]+(?=[\\s\"`)])");

    private static Stream<Arguments> filesAndJdks() {
        return FILES.stream().flatMap(f -> Jdk.all().stream().map(jdk -> Arguments.of(f, jdk)));
    }

    @ParameterizedTest
    @MethodSource("filesAndJdks")
    void aJvmAcceptsAllOptionsOfAFileWithoutAWarning(String file, Jdk jdk) throws IOException {
        List<String> command = new ArrayList<>(List.of(jdk.java().toString()));
        Matcher options = OPTION.matcher(Files.readString(Path.of("..", file)));
        while (options.find()) command.add(options.group());
        assertThat(command).hasSizeGreaterThan(5);
        command.add("-version");
        Process java = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(said).contains("version \"" + jdk.version()).doesNotContain("warning");
    }
}
