package io.ringfence.multijvm.upgrades;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.multijvm.harness.Node;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The shape of a node's HTTP response: its status, headers and fields, without the values. */
final class ResponseShape {
    private static final Path REQUESTS = Path.of("src/test/resources/released");
    private static final Duration ANSWER = Duration.ofSeconds(20);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Set<String> parts = new TreeSet<>();

    private ResponseShape(HttpResponse<String> response) {
        parts.add("status " + response.statusCode());
        response.headers().map().keySet().stream()
                .map(name -> "header " + name.toLowerCase(Locale.ROOT))
                .forEach(parts::add);
        String type = response.headers().firstValue("Content-Type").orElse("none");
        parts.add("type " + type);
        if (type.contains("json")) addFields("", json(response.body()));
    }

    /**
     * The shape of a node's response to each request in that file.
     *
     * <p>A line has the method and the target, headers as {@code NAME=VALUE}, and a body.
     */
    static Map<String, Set<String>> all(Node node, String file)
            throws IOException, InterruptedException {
        Map<String, Set<String>> answers = new LinkedHashMap<>();
        HttpClient http = HttpClient.newHttpClient();
        int number = 0;
        for (String line : Files.readAllLines(REQUESTS.resolve(file))) {
            HttpRequest request = request(node, line.replace("NODE", node.replica()));
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            answers.put(++number + " " + line, new ResponseShape(response).parts);
        }
        return answers;
    }

    private static HttpRequest request(Node node, String line) {
        String[] words = line.split(" ");
        URI target = URI.create("http://127.0.0.1:" + node.httpPort() + words[1]);
        HttpRequest.Builder request = HttpRequest.newBuilder(target).timeout(ANSWER);
        String body = "";
        for (int i = 2; i < words.length; i++) {
            String[] header = words[i].split("=", 2);
            if (header.length == 2) request.header(header[0], header[1]);
            else body = words[i];
        }
        return request.method(words[0], BodyPublishers.ofString(body)).build();
    }

    private static JsonNode json(String body) {
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException e) {
            throw new AssertionError("no JSON: " + body, e);
        }
    }

    private void addFields(String path, JsonNode value) {
        parts.add("field " + path);
        // Only the node that happened to win an election has these fields. StatusJsonTest has them.
        if (path.equals(".lastFailover")) return;
        value.properties().forEach(e -> addFields(path + "." + e.getKey(), e.getValue()));
        if (value.isArray()) value.forEach(each -> addFields(path + "[]", each));
    }
}
