package io.ringfence.http.internal.status;

import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.server.Site;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The status page, at {@code /}. Its files are in this jar. It reads {@code /v1/cluster}, {@code
 * /v1/status} and {@code /metrics} of the same node. Its inspector also reads {@code /v1/inspect},
 * and its buttons post to {@code /v1/outboxes}.
 */
public final class PageRoutes {
    /** The page may load only its own scripts and styles, and connects to no other host. */
    public static final Map<String, String> HEADERS =
            Map.of(
                    "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
                            + " img-src data:; base-uri 'none'; form-action 'none';"
                            + " frame-ancestors 'none'",
                    "X-Content-Type-Options",
                    "nosniff",
                    "Referrer-Policy",
                    "no-referrer",
                    "Cache-Control",
                    "no-cache");

    private static final String DIRECTORY = "/page/";
    private static final String SCRIPT = "text/javascript; charset=UTF-8";
    private static final String STYLE = "text/css; charset=UTF-8";
    private static final List<String> FILES =
            List.of(
                    """
                    page.css page.js address.js cells.js charts.js clocks.js details.js digests.js
                    dom.js effects.js entity.js head.js inspector.js leader.js letters.js
                    partitions.js patch.js reading.js releases.js repairs.js replicas.js
                    requests.js token.js views.js
                    """
                            .split("\\s+"));

    /** The routes of all groups share these. */
    private static final Map<String, Response> LOADED = new ConcurrentHashMap<>();

    private PageRoutes() {}

    public static void addTo(Routes routes) {
        on(routes, "/", "/", file("index.html", "text/html; charset=UTF-8"));
        for (String name : FILES) {
            Response file = file(name, name.endsWith(".js") ? SCRIPT : STYLE);
            on(routes, DIRECTORY + name, DIRECTORY + Routes.NAME, file);
        }
    }

    private static void on(Routes routes, String path, String label, Response response) {
        CompletionStage<Response> answer = CompletableFuture.completedFuture(response);
        routes.on("GET", path, label, new Site.Route(Access.OPEN, (request, none) -> answer));
    }

    private static Response file(String name, String type) {
        return LOADED.computeIfAbsent(name, any -> load(name, type));
    }

    private static Response load(String name, String type) {
        Response response = Response.of(200, type, bytesOf(name));
        for (Map.Entry<String, String> header : HEADERS.entrySet()) {
            response = response.with(header.getKey(), header.getValue());
        }
        return response;
    }

    /** A file of the page, from this jar. */
    public static byte[] bytesOf(String name) {
        try (InputStream in =
                PageRoutes.class.getResourceAsStream("/io/ringfence/http/page/" + name)) {
            if (in == null) throw new IllegalStateException("the page lacks " + name);
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
