package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.internal.support.Exit;
import io.ringfence.internal.node.runtime.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Input that is almost right either works, or gets an error that says what to do. */
class EverydayMistakesTest extends ServedCommands {
    /** A privileged port, where no test listens. */
    private static final String NOBODY = "http://127.0.0.1:1";

    @TempDir Path directory;

    @Test
    void aVariableThatTheLocaleCannotDecodeIsRejected() {
        assertThat(terminal.run(Map.of("RINGFENCE_DATA_DIR", "/\uFFFD"), "node"))
                .isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("RINGFENCE_DATA_DIR", "LC_ALL=C.UTF-8");
    }

    /** The node gets as far as its data directory, which is a file. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void listsMayHaveBlanksAndHostsMayBeIpv6(String host) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        Map<String, String> variables =
                Map.of(
                        "RINGFENCE_REPLICA", "r2",
                        "RINGFENCE_VOTERS", "r1, r2, r3",
                        "RINGFENCE_HTTP_HOST", host,
                        "RINGFENCE_CONTACT_POINTS", "127.0.0.1:8081, [::1]:8081",
                        "RINGFENCE_DATA_DIR", file.toString());
        assertThat(terminal.run(variables, "node")).as(terminal.err()).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains(file.toString());
        assertThat(new HostPort(host, 1)).isEqualTo(HostPort.parse("" + new HostPort(host, 1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"then\":[", "{\"than\":[]}", "[]"})
    void anInvalidTransactionIsNotReportedAsAFailedCheck(String text) throws IOException {
        assertThat(run("txn", file(text))).isEqualTo(Exit.USAGE);
    }

    @Test
    void version0CreatesAKeyOnce() throws IOException {
        String create =
                file(
                        """
                        {"if":[{"key":"new","version":0}], "then":[{"put":"new","value":"1"}]}
                        """);
        assertThat(run("txn", create)).isEqualTo(Exit.OK);
        assertThat(run("txn", create)).isEqualTo(Exit.REJECTED);
    }

    @Test
    void importReadsAnArray() throws IOException {
        assertThat(run("import", file("[\n{\"key\":\"listed\",\n\"value\":\"b\"}\n]")))
                .isEqualTo(Exit.OK);
        assertThat(run("get", "listed")).isEqualTo(Exit.OK);
        assertThat(terminal.out()).startsWith("b");
    }

    @Test
    void httpsAtAPlainPortNamesTheScheme() {
        assertThat(run("put", "k", "v", "--url", "https://127.0.0.1:" + group().port()))
                .isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("use http://");
    }

    @Test
    void aPasswordInAnAddressIsNotPrinted() {
        for (String url : new String[] {"http://me:Zq7@127.0.0.1:1", "http://me:Zq7/x@127.0.0.1"}) {
            assertThat(run("get", "k", "--url", url)).isNotZero();
            assertThat(terminal.err()).doesNotContain("Zq7");
        }
    }

    @Test
    void commandsUseTheOtherNodesOfADemoWhileItsFirstIsDown() throws IOException {
        Files.writeString(
                directory.resolve("urls"), NOBODY + ",http://127.0.0.1:" + group().port() + "\n");
        Path settings = directory.resolve("settings.conf");
        Files.writeString(
                settings,
                "ringfence { client { url = \"%s\", timeout = 30s }, demo.dir = \"%s\" }"
                        .formatted(NOBODY, directory));
        Map<String, String> variables = Map.of("RINGFENCE_CONFIG", settings.toString());
        assertThat(terminal.run(variables, "put", "greeting", "hello")).as(terminal.err()).isZero();
        assertThat(terminal.run(variables, "get", "greeting")).as(terminal.err()).isZero();
        assertThat(terminal.out()).startsWith("hello");
    }

    private String file(String text) throws IOException {
        return Files.writeString(directory.resolve("input.json"), text).toString();
    }
}
