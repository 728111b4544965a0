package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.internal.support.NodeCalls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class CommandLineTest {
    private final Terminal terminal = new Terminal();

    private int run(Map<String, String> environment, String... line) {
        return terminal.run(environment, line);
    }

    private int run(String line) {
        return run(Map.of(), line.split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    gte k                            | Unmatched arguments from index 0: 'gte'
                    gte k                            | Did you mean get? See ringfence --help
                    get k --consistecy local         | Did you mean --consistency?
                    help gte                         | ringfence has no command 'gte'
                    completion fish                  | expected one of [bash, zsh]
                    put k v --file f                 | give VALUE or --file, not both
                    import nowhere                   | there is no file nowhere
                    txn nowhere                      | there is no file nowhere
                    restore nowhere --replica r --data-dir d | there is no file nowhere
                    put k --file nowhere             | there is no file nowhere
                    delete k --prefix --if-version 3 | --if-version is for one key
                    put k                            | Missing required parameter: 'VALUE'
                    put k v --if-version x           | '--if-version': 'x' is not a long
                    put k v --if-version 1 --if-absent | exclusive
                    get k --nope                     | Unknown option: '--nope'
                    get k --url nowhere              | 'nowhere' is not an address of a node
                    get k --url http://[             | 'http://[' is not an address of a node
                    get k --timeout soon             | 'soon' is not a duration such as 500ms or 5s
                    watch --from now                 | '--from': 'now' is not a long
                    watch --also nowhere             | 'nowhere' is not an address of a node
                    list --limit many                | '--limit': 'many' is not an int
                    bench                            | Missing required subcommand
                    bench write --outstanding 0      | --outstanding must be from 1 to 10000
                    bench write --seconds 0          | --seconds must be from 1 to 86400
                    bench mixed --reads 100          | --reads must be from 1 to 99
                    bench write --value-bytes -1     | --value-bytes must be from 0 to 1048576
                    journal inspect                  | give --data-dir or --jdbc-url
                    journal inspect --data-dir d --jdbc-url u | exclude each other
                    journal inspect --jdbc-url u     | --jdbc-url needs --jdbc-user
                    recover-group --replica r1       | Missing required option: '--data-dir=DIR'
                    recover-group --replica r/1 --data-dir d | a replica id must be 1 to 64
                    recover-group --replica r1 --data-dir d --jdbc-url x --jdbc-user u | 'x' is no
                    recover-group --replica r --data-dir d --jdbc-url x|--jdbc-url needs --jdbc-user
                    demo --nodes 0                   | a demo has from 1 to 9 nodes, but was 0
                    demo --nodes three               | '--nodes': 'three' is not an int
                    demo --http-port 65534           | there are no 3 ports from 65534 on
                    get k --config nowhere.conf      | the settings cannot be read: nowhere.conf
                    """)
    void wrongUsageIsOneClearLineAndExitCode2(String line, String sentence) {
        assertThat(run(line)).isEqualTo(2);
        assertThat(terminal.err()).startsWith("ringfence: ").contains(sentence);
        assertThat(terminal.err().lines()).hasSizeLessThanOrEqualTo(2);
        assertThat(terminal.out()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --replica r9              | replica r9 is not one of the voters r1,r2
                    --replica r/1             | a replica id must be 1 to 64 of the characters
                    --voters r1,r1            | a voter is named twice
                    --port many               | '--port': 'many' is not an int
                    --port 0                  | a port is from 1 to 65535, but was 0
                    --port 65536              | a port is from 1 to 65535, but was 65536
                    --http-port -1            | a port is from 0 to 65535, but was -1
                    --seeds nowhere           | 'nowhere' is not an address such as 127.0.0.1:25520
                    --seeds 127.0.0.1:1,x:y   | 'x:y' is not an address such as 127.0.0.1:25520
                    --contact-points nowhere  | 'nowhere' is not an address such as 127.0.0.1:25520
                    --contact-points 127.0.0.1:8081,h:1 | --seeds or by --contact-points: give one
                    --host ring_node_1        | 'ring_node_1' cannot be the host of a node
                    --seeds ring_node_1:25520 | 'ring_node_1' cannot be the host of a node
                    --profile slow            | the profile is one of default, fast, but was 'slow'
                    --jdbc-url mysql://h/d --jdbc-user u | is not an address of a PostgreSQL
                    --jdbc-url jdbc:postgresql://h/d | --jdbc-url needs --jdbc-user
                    --tls-cert c.pem          | --tls-cert and --tls-key must be given together
                    --tls-ca c.pem            | --tls-ca needs --tls-cert and --tls-key
                    --http-client-ca c.pem    | --http-client-ca needs --tls-cert and --tls-key
                    --http-token é            | a token is one word of letters, digits and
                    --http-token t --http-token-file nowhere | both --http-token and
                    --jbdc-url x              | Unknown options: '--jbdc-url', 'x'
                    """)
    void aNodeChecksItsOptionsBeforeAnythingElse(String wrong, String sentence, @TempDir Path dir) {
        Path data = dir.resolve("data");
        List<String> line = new ArrayList<>();
        line.addAll(List.of("node", "--data-dir", data.toString()));
        line.addAll(List.of(wrong.split(" ")));
        Map<String, String> rest =
                Map.of(
                        "RINGFENCE_REPLICA", "r1",
                        "RINGFENCE_VOTERS", "r1,r2",
                        "RINGFENCE_SEEDS", "127.0.0.1:25520");
        assertThat(run(rest, line.toArray(String[]::new))).isEqualTo(2);
        assertThat(terminal.err()).startsWith("ringfence: ").contains(sentence);
        assertThat(terminal.err().lines()).hasSizeLessThanOrEqualTo(2);
        assertThat(data).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                                     | --seeds or by --contact-points
                    --contact-points h:8081,127.0.0.1:8082 | node's HTTP address: 127.0.0.1:8081
                    --contact-points 127.0.0.1:8081        | a majority of the nodes, 2 at least
                    --contact-points 127.0.0.1:8081,h:1 --http-host 0.0.0.0 --host h | : h:8081
                    """)
    void aNodeNeedsSeedsOrContactPoints(String options, String sentence, @TempDir Path dir) {
        String rest = "node --replica r1 --voters r1,r2,r3 --data-dir " + dir.resolve("data");
        assertThat(run((rest + " " + options).strip())).isEqualTo(2);
        assertThat(terminal.err()).startsWith("ringfence: ").contains(sentence);
    }

    @Test
    void theEnvironmentCanLocateTheJournal(@TempDir Path dir) {
        String nowhere = dir.resolve("nowhere").toString();
        assertThat(run(Map.of("RINGFENCE_DATA_DIR", nowhere), "journal", "inspect")).isEqualTo(1);
        assertThat(terminal.err()).startsWith("ringfence: ").contains(nowhere);
    }

    @Test
    void aNodeNamesTheOptionThatIsMissing() {
        assertThat(run("node --replica r1")).isEqualTo(2);
        assertThat(terminal.err()).contains("Missing required option: '--data-dir=DIR'");
        assertThat(run("node --replica r1 --data-dir d")).isEqualTo(2);
        assertThat(terminal.err()).contains("Missing required option: '--voters=ID', or --join");
    }

    @Test
    void recoveryRejectsAMissingDataDirectory(@TempDir Path dir) {
        Path nowhere = dir.resolve("nowhere");
        assertThat(run("recover-group --yes --replica r1 --data-dir " + nowhere)).isEqualTo(1);
        assertThat(terminal.err())
                .isEqualTo(
                        "ringfence: "
                                + nowhere
                                + " is not a data directory with a database: it has no"
                                + " replica.properties\n");
        assertThat(nowhere).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "put k v",
                "get k",
                "delete k",
                "list",
                "watch",
                "status",
                "bench write",
                "bench read"
            })
    void anUnreachableNodeIsExitCode1(String line) {
        assertThat(run(line + " --url http://127.0.0.1:1")).isEqualTo(1);
        assertThat(terminal.err()).isEqualTo("ringfence: no node answers at http://127.0.0.1:1\n");
        assertThat(terminal.out()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "demo",
                "completion",
                "health",
                "lock",
                "node",
                "put",
                "get",
                "delete",
                "list",
                "watch",
                "status",
                "recover-group",
                "bench",
                "bench write",
                "bench read",
                "bench mixed"
            })
    void everyCommandHasHelp(String command) {
        assertThat(run(command + " --help")).isZero();
        assertThat(terminal.out()).startsWith("Usage: ringfence " + command);
        assertThat(terminal.out().lines()).allMatch(line -> line.length() <= 100);
        assertThat(terminal.out()).doesNotContain("null");
        assertThat(terminal.err()).isEmpty();
    }

    @Test
    void connectionOptionsComeLastInTheHelp() {
        assertThat(run("put --help")).isZero();
        String[] parts = terminal.out().split("\nConnection:\n");
        assertThat(parts).hasSize(2);
        assertThat(parts[0]).contains("--file=F", "--if-absent", "--lease=NAME", "--json");
        assertThat(parts[1]).contains("--url=U", "--timeout=T", "--tls-key=FILE");
        assertThat(parts[1]).doesNotContain("--json", "--file");
        assertThat(run("node --help")).isZero();
        assertThat(terminal.out())
                .contains("--tls-key=FILE")
                .doesNotContain("Connection:", "end-of-input");
    }

    @Test
    void helpAloneListsCommandsAndExitCodes() {
        assertThat(run(Map.of())).isZero();
        assertThat(terminal.out()).contains("status", "  3  unknown: it may have been done");
    }

    @Test
    void anOptionIsTakenFromTheLineThenTheEnvironmentThenTheSettings(@TempDir Path directory)
            throws IOException {
        Path settings = directory.resolve("my.conf");
        Files.writeString(settings, "ringfence.client.url = \"http://127.0.0.1:2\"");
        String[] line = {"get", "k", "--config", settings.toString()};
        Map<String, String> address = Map.of("RINGFENCE_URL", "http://127.0.0.1:3");
        assertAsksPort("2", Map.of(), line);
        assertAsksPort("3", address, line);
        assertAsksPort("2", Map.of("RINGFENCE_CONFIG", settings.toString()), "get", "k");
        assertAsksPort("4", address, "get", "k", "--url", "http://127.0.0.1:4");
    }

    private void assertAsksPort(String port, Map<String, String> environment, String... line) {
        run(environment, line);
        assertThat(terminal.err())
                .isEqualTo("ringfence: no node answers at http://127.0.0.1:" + port + "\n");
    }

    /** In settings a number alone is in milliseconds. */
    @Test
    void aTimeInTheSettingsNeedsNoUnit(@TempDir Path directory) throws IOException {
        Path settings = directory.resolve("my.conf");
        Files.writeString(settings, "ringfence.client.timeout = 700");
        run("get k --url http://127.0.0.1:1 --config " + settings);
        assertThat(terminal.err()).isEqualTo("ringfence: no node answers at http://127.0.0.1:1\n");
    }

    @Test
    void anUnknownSettingCausesAWarning(@TempDir Path directory) throws IOException {
        Path settings = directory.resolve("my.conf");
        Files.writeString(
                settings,
                """
                ringfence {
                  client { url = "http://127.0.0.1:1", tiemout = 5s }
                  leader { windw = 4, election-timeout = 3s }
                  demo.nodes = 0
                  journals.registry.r1 { any = 1 }
                  nonsense = 1
                }
                """);
        assertThat(run("get k --config " + settings)).isEqualTo(1);
        String ofClients =
                "ringfence: warning: nothing reads ringfence.client.tiemout in " + settings;
        assertThat(terminal.err())
                .isEqualTo(
                        ofClients
                                + "; did you mean ringfence.client.timeout?\n"
                                + "ringfence: no node answers at http://127.0.0.1:1\n");
        assertThat(run("demo --config " + settings)).isEqualTo(2);
        assertThat(terminal.err().lines().filter(line -> line.contains("warning")))
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).startsWith(ofClients),
                        line -> assertThat(line).endsWith("did you mean ringfence.leader.window?"),
                        line -> assertThat(line).endsWith("ringfence.nonsense in " + settings));
    }

    @Test
    void aFileThatWindowsSavedIsRead(@TempDir Path directory) throws IOException {
        String text = "ringfence.client.url = \"http://127.0.0.1:2\"\r\n";
        Path marked = directory.resolve("marked.conf");
        Files.writeString(marked, "\uFEFF" + text);
        run("get k --config " + marked);
        assertThat(terminal.err()).isEqualTo("ringfence: no node answers at http://127.0.0.1:2\n");
        Path wide = directory.resolve("wide.conf");
        Files.writeString(wide, "\uFEFF" + text, StandardCharsets.UTF_16LE);
        assertThat(run("get k --config " + wide)).isEqualTo(2);
        assertThat(terminal.err())
                .isEqualTo(
                        "ringfence: the settings cannot be read: "
                                + wide
                                + ": line 1 is not UTF-8: save it as UTF-8\n");
    }

    @Test
    void settingsThatAreNotUtf8AreRejected(@TempDir Path directory) throws IOException {
        Path latin = directory.resolve("latin.conf");
        String text = "# caf\u00e9\nringfence.client.timeout = 1s\n";
        Files.write(latin, text.getBytes(StandardCharsets.ISO_8859_1));
        assertThat(run("get k --config " + latin)).isEqualTo(2);
        assertThat(terminal.err()).contains(latin + ": line 1 is not UTF-8");
    }

    @Test
    void helpAndVersionAreCommands() {
        assertThat(run("help lease acquire")).isZero();
        assertThat(terminal.out()).startsWith("Usage: ringfence lease acquire");
        assertThat(run("version")).isZero();
        assertThat(terminal.out()).startsWith("Ringfence ");
    }

    @Test
    void aTrailingCarriageReturnInAVariableIsIgnored() {
        run(Map.of("RINGFENCE_URL", "http://127.0.0.1:1\r"), "get", "k");
        assertThat(terminal.err()).isEqualTo("ringfence: no node answers at http://127.0.0.1:1\n");
    }

    @Test
    void variablesAreNotInterpolated() {
        run(Map.of("RINGFENCE_URL", "a${java.version}$b"), "get", "k");
        assertThat(terminal.err()).contains("'a${java.version}$b' is not an address of a node");
    }

    @Test
    void kubernetesServiceLinksAreIgnored(@TempDir Path dir) {
        String link = "tcp://10.96.0.7:8081";
        Map<String, String> pod = Map.of("RINGFENCE_PORT", link, "RINGFENCE_HTTP_PORT", link);
        run(pod, "node", "--replica", "r9", "--voters", "r1", "--data-dir", dir.toString());
        assertThat(terminal.err())
                .contains("RINGFENCE_PORT is " + link, "RINGFENCE_HTTP_PORT is " + link)
                .contains("enableServiceLinks: false");
        assertThat(terminal.err())
                .contains("replica r9 is not one of the voters r1")
                .doesNotContain("--port", "--http-port");
    }

    @Test
    void keysAreEscapedInUrls() {
        assertThat(NodeCalls.escaped("a b+c*%é~../x"))
                .isEqualTo("a%20b%2Bc%2A%25%C3%A9%7E%2E%2E%2Fx");
    }
}
