package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One page in a headless Chromium, over its DevTools protocol. */
public final class Chromium implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern LISTENS = Pattern.compile("listening on ws://([^/]+)/");
    private static final int PATIENCE_SECONDS = 90;

    private final Process process;
    private final Path profile;
    private final WebSocket socket;
    private final AtomicInteger last = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> asked = new ConcurrentHashMap<>();
    private final List<String> errors = Collections.synchronizedList(new ArrayList<>());

    /** The Chromium executable, if one is installed. */
    public static Optional<Path> executable() {
        return Stream.of("chromium", "chromium-browser", "google-chrome")
                .flatMap(
                        name ->
                                Stream.of(System.getenv("PATH").split(":"))
                                        .map(directory -> Path.of(directory, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private Chromium(Process process, Path profile, String address) throws Exception {
        this.process = process;
        this.profile = profile;
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest fresh =
                HttpRequest.newBuilder(URI.create("http://" + address + "/json/new"))
                        .PUT(BodyPublishers.noBody())
                        .build();
        JsonNode page = JSON.readTree(http.send(fresh, BodyHandlers.ofString()).body());
        this.socket =
                http.newWebSocketBuilder()
                        .buildAsync(
                                URI.create(page.path("webSocketDebuggerUrl").asText()),
                                new Listener())
                        .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        ask("Page.enable", Map.of());
        ask("Runtime.enable", Map.of());
        ask("Log.enable", Map.of());
    }

    public static Chromium start(Path program) throws Exception {
        Path profile = Files.createTempDirectory("ringfence-chromium");
        Process process =
                new ProcessBuilder(
                                program.toString(),
                                "--headless=new",
                                "--no-sandbox",
                                "--disable-gpu",
                                "--disable-dev-shm-usage",
                                "--hide-scrollbars",
                                "--no-first-run",
                                "--disable-background-networking",
                                "--disable-component-update",
                                "--disable-sync",
                                "--disable-quic",
                                "--remote-debugging-port=0",
                                "--user-data-dir=" + profile)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        return new Chromium(process, profile, address(process));
    }

    private static String address(Process process) throws IOException {
        BufferedReader lines =
                new BufferedReader(
                        new InputStreamReader(process.getErrorStream(), StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Matcher found = LISTENS.matcher(line);
            if (!found.find()) continue;
            Thread rest = new Thread(() -> lines.lines().forEach(ignored -> {}), "chromium-log");
            rest.setDaemon(true);
            rest.start();
            return found.group(1);
        }
        throw new IOException("the browser ended before it listened");
    }

    /** Sets the viewport size and the colour scheme. */
    public void setViewport(int width, int height, String scheme) {
        ask(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        Map<String, String> feature = Map.of("name", "prefers-color-scheme", "value", scheme);
        ask("Emulation.setEmulatedMedia", Map.of("features", List.of(feature)));
    }

    public void open(String url) {
        errors.clear();
        ask("Page.navigate", Map.of("url", url));
    }

    /** Evaluates a JavaScript expression. */
    public String eval(String expression) {
        JsonNode answer =
                ask(
                        "Runtime.evaluate",
                        Map.of("expression", "String(" + expression + ")", "returnByValue", true));
        assertThat(answer.path("exceptionDetails").isMissingNode()).as("%s", answer).isTrue();
        return answer.path("result").path("value").asText();
    }

    /** Waits in the page until a JavaScript expression is true. */
    public void await(String condition) {
        String polled =
                "new Promise(done => { const look = () => (%s) ? done(true)"
                        + " : setTimeout(look, 50); look(); })";
        JsonNode answer =
                ask(
                        "Runtime.evaluate",
                        Map.of(
                                "expression", polled.formatted(condition),
                                "awaitPromise", true,
                                "returnByValue", true));
        assertThat(answer.path("result").path("value").asBoolean()).as("%s", answer).isTrue();
    }

    /** The text of all elements that match a selector, with whitespace collapsed. */
    List<String> texts(String selector) {
        String all =
                eval(
                        "JSON.stringify([...document.querySelectorAll('"
                                + selector
                                + "')].map(e => e.innerText.replace(/\\s+/g, ' ').trim()))");
        try {
            List<String> texts = new ArrayList<>();
            JSON.readTree(all).forEach(text -> texts.add(text.asText()));
            return texts;
        } catch (IOException e) {
            throw new AssertionError(all, e);
        }
    }

    /** Console errors, exceptions and content security policy violations. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    /** A screenshot of the entire page. */
    public byte[] screenshot() {
        return screenshot(Map.of("captureBeyondViewport", true));
    }

    /** A screenshot of one element. */
    public byte[] screenshot(String selector) throws IOException {
        String box =
                "(b => JSON.stringify({x: b.x + scrollX, y: b.y + scrollY, width: b.width, height:"
                        + " b.height, scale:"
                        + " 1}))(document.querySelector('%s').getBoundingClientRect())";
        return screenshot(
                Map.of(
                        "captureBeyondViewport",
                        true,
                        "clip",
                        JSON.readTree(eval(box.formatted(selector)))));
    }

    private byte[] screenshot(Map<String, ?> parameters) {
        return Base64.getDecoder()
                .decode(ask("Page.captureScreenshot", parameters).path("data").asText());
    }

    private JsonNode ask(String method, Map<String, ?> parameters) {
        int id = last.incrementAndGet();
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        asked.put(id, answer);
        ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
        message.set("params", JSON.valueToTree(parameters));
        try {
            socket.sendText(message.toString(), true).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError(method + " was not answered", e);
        }
    }

    private void onMessage(JsonNode message) {
        if (message.has("id")) {
            CompletableFuture<JsonNode> answer = asked.remove(message.path("id").asInt());
            answer.complete(message.path("result"));
            return;
        }
        String method = message.path("method").asText();
        JsonNode entry = message.path("params").path("entry");
        // Some tests expect requests to fail.
        boolean network = entry.path("source").asText().equals("network");
        boolean logged = method.equals("Log.entryAdded") && !network;
        if (logged && entry.path("level").asText().equals("error")) {
            errors.add(entry.path("text").asText());
        }
        if (method.equals("Runtime.exceptionThrown")) errors.add(message.toString());
    }

    private final class Listener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean whole) {
            text.append(data);
            if (whole) {
                try {
                    onMessage(JSON.readTree(text.toString()));
                } catch (IOException e) {
                    errors.add("no JSON: " + e.getMessage());
                }
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        socket.abort();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
        try (Stream<Path> files = Files.walk(profile)) {
            for (Path each : files.sorted((a, b) -> b.compareTo(a)).toList()) {
                Files.deleteIfExists(each);
            }
        }
    }
}
