package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.HttpGroup.Answer;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How paths are decoded, and how they are labelled in metrics. */
class PathsHttpTest {
    private static final Pattern DOCUMENTED =
            Pattern.compile("`(?:GET |POST |PUT |DELETE )?(/[^` ]*)`");

    @AutoClose private static final HttpGroup GROUP = HttpGroup.serving();

    private static Answer send(String method, String path, String body) {
        return GROUP.send(GROUP.request(path).method(method, BodyPublishers.ofString(body)));
    }

    /** Client libraries encode a slash in a path segment. */
    @ParameterizedTest
    @ValueSource(strings = {"/", "%2F", "%2f"})
    void theIdOfASessionMayBeEncoded(String slash) {
        String id = send("POST", "/v1/sessions", "").json().path("id").asText();
        Answer closed = GROUP.delete("/v1/sessions/" + id.replace("/", slash));
        assertThat(closed.status()).as(closed.toString()).isEqualTo(200);
        assertThat(closed.json().path("id").asText()).isEqualTo(id);
    }

    @ParameterizedTest
    @CsvSource({
        "a%2Fb, a/b",
        "%61%2f%62, a/b",
        "check, check",
        "a%2Fcheck, a/check",
        "%C3%A9%20%3F%23%25%2B+, é ?#%++",
        "%2E%2E, .."
    })
    void leaseNamesAndKeysMayBeEncoded(String encoded, String name) {
        Answer put = GROUP.put("/v1/registry/" + encoded, "v");
        assertThat(put.json().path("key").asText()).isEqualTo(name);
        String lease = "/v1/leases/" + encoded;
        JsonNode token = send("POST", lease, "{\"holder\":\"h\",\"ttlMillis\":60000}").json();
        assertThat(GROUP.get(lease).json().path("name").asText()).isEqualTo(name);
        assertThat(send("POST", lease + "/check", token.toString()).status()).isEqualTo(200);
        assertThat(send("DELETE", lease, token.toString()).status()).isEqualTo(200);
    }

    @Test
    void theDocumentedTransactionIsAccepted() throws IOException {
        String manual = Files.readString(Path.of("../docs/server/http.md"));
        int begin = manual.indexOf("{\"if\":");
        Answer answer =
                send(
                        "POST",
                        "/v1/transactions",
                        manual.substring(begin, manual.indexOf("\n\n", begin)));
        assertThat(answer.json().at("/results/0/get").asText())
                .as(answer.toString())
                .isEqualTo("stock");
    }

    /** Also for a wrong method, or a rejected request. */
    @Test
    void eachDocumentedRouteIsCountedUnderItsOwnName() throws IOException {
        String manual = Files.readString(Path.of("../docs/server/http.md"));
        int begin = manual.indexOf("| route |");
        String table = manual.substring(begin, manual.indexOf("\n\n", begin));
        List<String> routes = new ArrayList<>();
        for (MatchResult found : DOCUMENTED.matcher(table).results().toList()) {
            String path = found.group(1).replaceAll("KEY|NAME|ID", "{name}");
            // The page abbreviates some paths that follow one with the same prefix.
            boolean whole = path.matches("/|/(v1|health|metrics).*");
            String before = whole ? "" : routes.get(routes.size() - 1).replaceAll("/[^/]*$", "");
            routes.add(before + path);
        }
        assertThat(routes).hasSizeGreaterThan(25);
        for (String route : routes) send("PATCH", route.replaceAll("[{}]", ""), "");
        String metrics = GROUP.get("/metrics").text();
        assertThat(routes)
                .allSatisfy(
                        route ->
                                assertThat(metrics)
                                        .contains("method=\"other\",route=\"" + route + "\""));
    }
}
