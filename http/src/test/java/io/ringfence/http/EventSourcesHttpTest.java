package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.routes.WatchRoutes;
import io.ringfence.http.internal.server.Request;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Watches by browsers and other clients, on an unavailable node and behind a proxy. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EventSourcesHttpTest {
    private static final String CHROMIUM =
            "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko)"
                    + " Chrome/150.0.0.0 Safari/537.36";

    private static final HttpClient PROGRAM = HttpClient.newHttpClient();

    private static Response answer(Problem problem, String userAgent, String cacheControl) {
        Map<String, String> headers =
                Map.of(
                        "Accept", "text/event-stream",
                        "User-Agent", userAgent,
                        "Cache-Control", cacheControl);
        Request request =
                new Request(
                        "GET",
                        "/v1/watch",
                        name -> Optional.ofNullable(headers.get(name)).stream().toList(),
                        (limit, within) -> CompletableFuture.completedFuture(Payload.EMPTY));
        return WatchRoutes.forReconnect(request, problem.response());
    }

    private static Problem problem(int status) {
        return switch (status) {
            case 429 -> Problem.of(new Rejection.Overloaded(2_500));
            case 503 -> Problem.notServing("nobody leads");
            case 504 -> Problem.unknown("no outcome within 5000 ms");
            default -> Problem.badRequest("no");
        };
    }

    @ParameterizedTest
    @CsvSource({"429, 3", "503, 1", "504, 1"})
    void aBrowserIsToldWhenToReconnect(int status, int seconds) {
        Response told = answer(problem(status), CHROMIUM, "no-cache");
        assertThat(told.status()).isEqualTo(200);
        assertThat(told.header("Content-Type").orElseThrow()).startsWith("text/event-stream");
        assertThat(told.body().utf8())
                .startsWith("retry: " + seconds + "000\nevent: end\ndata: {")
                .contains("\"status\":" + status)
                .endsWith("}\n\n");
    }

    /** Such clients expect the status, whatever they accept. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "429 | python-requests/2.32 | no-cache",
                "504 | okhttp/4.12 | no-cache",
                "504 | Java-http-client/17 | max-age=0",
                "429 | Mozilla/5.0 (X11) Chrome/150.0 | max-age=0",
                "400 | Mozilla/5.0 (X11) Chrome/150.0 | no-cache"
            })
    void aNonBrowserClientGetsTheStatus(int status, String userAgent, String cacheControl) {
        Response told = answer(problem(status), userAgent, cacheControl);
        assertThat(told.status()).isEqualTo(status);
    }

    private static java.net.http.HttpResponse<InputStream> watch(HttpGroup group)
            throws IOException, InterruptedException {
        return PROGRAM.send(
                group.request("/v1/watch?from=1").build(), BodyHandlers.ofInputStream());
    }

    /** Waiting watches count against the node's limit of requests. */
    @Test
    @Tag("ci")
    void aRejectedBrowserGetsItsWatchLater() throws Exception {
        // A watch gives up its place for a moment at each keep-alive.
        Config few =
                ConfigFactory.parseString("ringfence { requests = 3, http.keep-alive = 10 s }");
        try (HttpGroup group = new HttpGroup(HttpListening.at("127.0.0.1", 0), few);
                Browser browser = Browser.start()) {
            group.goesUp();
            assertThat(group.put("/v1/registry/k?timeout=30s", "x").status()).isEqualTo(200);
            browser.open("http://127.0.0.1:" + group.port() + "/metrics");
            browser.await("document.readyState == 'complete'");
            List<InputStream> others = new ArrayList<>();
            var next = watch(group);
            for (; next.statusCode() == 200; next = watch(group)) others.add(next.body());
            assertThat(next.statusCode()).isEqualTo(429);
            browser.eval(
                    "(window.told = [], window.changes = [],"
                            + " window.source = new EventSource('/v1/watch?from=1'),"
                            + " source.addEventListener('end', e => told.push(e.data)),"
                            + " source.onmessage = e => changes.push(e.data))");
            browser.await("told.length > 0 || source.readyState == EventSource.CLOSED");
            assertThat(browser.eval("told[0]")).contains("\"status\":429");
            for (InputStream other : others) other.close();
            // A closed watch keeps its place until the next change.
            assertThat(group.put("/v1/registry/next", "x").status()).isEqualTo(200);
            browser.await("changes.length > 0 || source.readyState == EventSource.CLOSED");
            assertThat(browser.eval("changes[0]")).contains("\"key\":\"k\"");
        }
    }

    @Test
    void proxiesAreToldNotToBufferAStream() throws Exception {
        try (HttpGroup group = HttpGroup.serving()) {
            var stream = watch(group);
            assertThat(stream.headers().firstValue("X-Accel-Buffering")).contains("no");
            stream.body().close();
            assertThat(group.get("/v1/status").header("X-Accel-Buffering")).isEmpty();
        }
    }
}
