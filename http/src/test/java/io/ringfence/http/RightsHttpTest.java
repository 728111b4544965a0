package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.CapturedLog;
import io.ringfence.http.HttpGroup.Answer;
import io.ringfence.http.internal.routes.GroupRoutes;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.NodeMetrics;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.token.Right;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tokens with rights. For each right, a token of the same name has only that right. */
@Isolated("reads the audit log of all servers")
class RightsHttpTest {
    private static final String TOKENS =
            """
            root name=admin all
            a name=team-a write-keys=a/ read-keys=shared/ write-leases=a-
            b name=team-b write-keys=b/
            elsewhere name=elsewhere write-keys@orders operate@orders
            """
                    + Stream.of(Right.values())
                            .map(right -> "%1$s name=%1$s %1$s\n".formatted(right.word()))
                            .collect(Collectors.joining());

    private static final String WRITERS = "write-keys write-leases timestamps";

    /** Every route, and the rights that allow it. */
    private static final String ROUTES =
            """
            GET /v1/registry                | read-keys write-keys
            GET /v1/registry/{name}         | read-keys write-keys
            PUT /v1/registry/{name}         | write-keys
            DELETE /v1/registry/{name}      | write-keys
            GET /v1/watch                   | read-keys write-keys
            POST /v1/transactions           | read-keys write-keys
            GET /v1/leases                  | read-leases write-leases
            GET /v1/leases/{name}           | read-leases write-leases
            POST /v1/leases/{name}/check    | read-leases write-leases
            POST /v1/leases/{name}          | write-leases
            PUT /v1/leases/{name}           | write-leases
            DELETE /v1/leases/{name}        | write-leases
            POST /v1/timestamps             | timestamps
            POST /v1/sessions               | %1$s
            DELETE /v1/sessions/{name}      | %1$s
            GET /v1/status                  | status operate
            GET /v1/cluster                 | status operate
            GET /v1/members                 | status operate
            GET /v1/outboxes                | status operate
            POST /v1/outboxes/accept        | operate
            POST /v1/outboxes/{name}/skip   | operate
            POST /v1/outboxes/{name}/accept | operate
            POST /v1/outboxes/{name}/rewind | operate
            POST /v1/outboxes/{name}/remove | operate
            POST /v1/outboxes/{name}/dead-letters/retry | operate
            POST /v1/outboxes/{name}/dead-letters/drop | operate
            GET /v1/inspect/entries         | inspect
            GET /v1/inspect/state           | inspect
            GET /v1/inspect/timers          | inspect
            GET /v1/inspect/entities        | inspect
            GET /v1/inspect/entity          | inspect
            GET /v1/inspect/history         | inspect
            GET /v1/inspect/outboxes/{name} | inspect
            GET /v1/inspect/outboxes/{name}/dead-letters | inspect
            POST /v1/members/add            | operate
            POST /v1/members/promote        | operate
            POST /v1/members/remove         | operate
            POST /v1/members/replace        | operate
            POST /v1/leader/new-epoch       | operate
            POST /v1/leader/promote         | operate
            POST /v1/leader/step-down       | operate
            POST /v1/leader/transfer        | operate
            POST /v1/activate               | operate
            POST /v1/init                   | operate
            POST /v1/snapshot               | operate
            GET /v1/backup                  | operate
            GET /                           | open
            GET /page/{name}                | open
            GET /metrics                    | open
            GET /health/alive               | open
            GET /health/ready               | open
            GET /health/serving             | open
            GET /alive                      | open
            GET /ready                      | open
            """
                    .formatted(WRITERS);

    @TempDir static Path directory;

    private static Path file;
    private static HttpGroup group;

    record Row(String route, List<String> allowed) {}

    private static String tokens(String more) {
        return "#BEGIN-TOKENS\n" + TOKENS + more + "#END-TOKENS\n";
    }

    @BeforeAll
    static void start() throws IOException {
        file = Files.writeString(directory.resolve("tokens"), tokens(""));
        group =
                new HttpGroup(
                        HttpListening.at("127.0.0.1", 0).withToken(Token.read(file)),
                        ConfigFactory.parseString("ringfence.http.token-reload = 20 ms"));
        group.goesUp();
    }

    @AfterAll
    static void end() {
        group.close();
    }

    static Stream<Row> rows() {
        return ROUTES.lines()
                .map(line -> line.split(" *\\| ", -1))
                .map(cells -> new Row(cells[0], List.of(cells[1].split(" "))));
    }

    @Test
    void theTableHasEveryRoute() {
        Config config = ConfigFactory.load();
        try (NodeMetrics metrics = NodeMetrics.start()) {
            Routes routes =
                    GroupRoutes.forOperators(
                            HttpSettings.of(config), "g", group.live.operated, List.of(), metrics);
            GroupRoutes.addSuite(config, group.live.operated, routes);
            assertThat(rows().map(Row::route))
                    .containsExactlyInAnyOrderElementsOf(routes.declared());
        }
    }

    /** The timeout is invalid, so an allowed request ends with 400 before it changes anything. */
    @ParameterizedTest
    @MethodSource("rows")
    void eachRouteAgainstEachRight(Row row) {
        String request = row.route().replace("{name}", "page.js") + "?timeout=never";
        boolean open = row.allowed().contains("open");
        for (Right right : Right.values()) {
            Answer answer = ask(right.word(), request, "");
            boolean allowed = open || row.allowed().contains(right.word());
            assertThat(answer.status() == 403).as("%s: %s", right, answer).isNotEqualTo(allowed);
            if (!allowed) {
                assertThat(answer.text()).contains("lacks the right " + row.allowed().get(0));
            }
        }
        assertThat(ask("root", request, "").status()).isNotIn(401, 403);
        assertThat(ask("elsewhere", request, "").status() == 403).isNotEqualTo(open);
        assertThat(ask("unknown", request, "").status() == 401).isNotEqualTo(open);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    PUT /v1/registry/a/k                     |              |
                    PUT /v1/registry/%61%2Fk                 |              |
                    PUT /v1/registry/a                       | write-keys   | a
                    PUT /v1/registry/shared/k                | write-keys   | shared/k
                    GET /v1/registry/b/k                     | read-keys    | b/k
                    GET /v1/registry?prefix=shared/x         |              |
                    GET /v1/registry?prefix=a                | read-keys    | a
                    GET /v1/registry?prefix=b/&prefix=a/     | read-keys    | b/
                    GET /v1/registry?after=a/                | read-keys    | all names
                    GET /v1/watch                            | read-keys    | all names
                    GET /v1/leases?prefix=a-                 |              |
                    GET /v1/leases                           | read-leases  | all names
                    POST /v1/leases/b-1                      | write-leases | b-1
                    PUT /v1/registry/a/k?lease=b-1&token=1/1 | read-leases  | b-1
                    """)
    void rightsAreLimitedToTheirPrefix(String request, String missing, String name) {
        assertMissing(ask("a", request, ""), missing, name);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "if":[{"key":"shared/k","absent":true}]   |             |
                    "if":[{"key":"b/k","absent":true}]        | read-keys   | b/k
                    "if":[{"key":"b/k","version":1}]          | read-keys   | b/k
                    "if":[{"key":"b/k","value":"guess"}]      | read-keys   | b/k
                    "if":[{"lease":"b-1","token":"1/1"}]      | read-leases | b-1
                    "else":[{"get":"b/k"}]                    | read-keys   | b/k
                    "else":[{"delete":"shared/k"}]            | write-keys  | shared/k
                    "else":[{"put":"shared/k","value":"1"}]   | write-keys  | shared/k
                    """)
    void everyPartOfATransactionNeedsItsRight(String part, String missing, String name) {
        String body = "{\"then\":[{\"put\":\"a/t\",\"value\":\"1\"}]," + part + "}";
        assertMissing(ask("a", "POST /v1/transactions", body), missing, name);
    }

    @Test
    void aSessionBelongsToItsToken() {
        String id = ask("a", "POST /v1/sessions", "").json().path("id").asText();
        String guessed = id.substring(0, id.lastIndexOf('/'));
        assertThat(inSession("a", id, "PUT /v1/registry/a/s").status()).isEqualTo(200);
        for (String stolen : List.of(id, guessed)) {
            assertThat(inSession("b", stolen, "PUT /v1/registry/b/s").status()).isEqualTo(410);
            assertThat(ask("b", "DELETE /v1/sessions/" + stolen, "").status()).isEqualTo(410);
        }
        assertThat(ask("a", "DELETE /v1/sessions/" + id, "").status()).isEqualTo(200);
    }

    @Test
    void aRevokedOrNarrowedTokenLosesItsWatchAndOthersKeepTheirs() throws IOException {
        String more = "revoked name=r read-keys\nnarrowed name=n read-keys\n";
        Files.writeString(file, tokens(more));
        group.eventually(() -> assertThat(list("narrowed")).isEqualTo(200));
        try (RawClient revoked = watch("revoked");
                RawClient narrowed = watch("narrowed");
                RawClient kept = watch("read-keys")) {
            Files.writeString(file, tokens("narrowed name=n read-keys=x/\n"));
            group.eventually(() -> assertThat(list("revoked")).isEqualTo(401));
            for (RawClient ended : List.of(revoked, narrowed)) ended.readUntil("never sent");
            assertThat(ask("root", "PUT /v1/registry/w", "news").status()).isEqualTo(200);
            assertThat(kept.readUntil("news")).contains("news");
        }
    }

    @Test
    void anOperatorsRequestIsLoggedWithTheNameOfItsToken() {
        CapturedLog log = new CapturedLog("io.ringfence.http.Audit", Level.INFO);
        try (log) {
            assertThat(ask("root", "POST /v1/snapshot", "").status()).isEqualTo(200);
            assertThat(ask("a", "POST /v1/leader/new-epoch", "").status()).isEqualTo(403);
            assertThat(ask("a", "PUT /v1/registry/a/k", "1").status()).isEqualTo(200);
        }
        String allowed = "the token 'admin' at 127.0.0.1: POST /v1/snapshot in the group registry";
        String denied =
                "the token 'team-a' at 127.0.0.1: POST /v1/leader/new-epoch in the group registry";
        assertThat(log.lines())
                .containsExactly(
                        "operator request by " + allowed,
                        "status 200 for " + allowed,
                        "operator request by " + denied,
                        "status 403 for " + denied);
    }

    private static int list(String token) {
        return ask(token, "GET /v1/registry", "").status();
    }

    private static RawClient watch(String token) throws IOException {
        String request = "GET /v1/watch HTTP/1.1\nHost: x\nAuthorization: Bearer %s\n\n";
        RawClient client = new RawClient(group.port(), request.formatted(token));
        assertThat(client.status()).isEqualTo(200);
        return client;
    }

    private static void assertMissing(Answer answer, String right, String name) {
        assertThat(answer.status()).as("%s", answer).isEqualTo(right == null ? 200 : 403);
        if (right == null) return;
        assertThat(answer.json().path("missingRight").asText()).isEqualTo(right);
        assertThat(answer.json().path("detail").asText()).contains("'team-a'", right, name);
    }

    private static Answer inSession(String token, String session, String request) {
        return group.send(
                request(token, request, "1")
                        .header("Ringfence-Session", session)
                        .header("Ringfence-Sequence", "1"));
    }

    private static Answer ask(String token, String request, String body) {
        return group.send(request(token, request, body));
    }

    private static HttpRequest.Builder request(String token, String request, String body) {
        String[] words = request.split(" ", 2);
        return group.request(words[1])
                .method(words[0], BodyPublishers.ofString(body))
                .header("Authorization", "Bearer " + token);
    }
}
