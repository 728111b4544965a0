package io.ringfence.multijvm.effects;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The receiver of {@link io.ringfence.sample.TallyNode}, which drops repeats by their number. */
final class TallyReceiver implements AutoCloseable {
    private final HttpServer server;
    private final Map<String, Long> last = new HashMap<>();
    private Optional<String> flaw = Optional.empty();
    private long repeats;
    private volatile boolean down;

    TallyReceiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    void setDown(boolean now) {
        down = now;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body =
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            boolean takes = !down;
            if (takes) body.lines().forEach(this::take);
            exchange.sendResponseHeaders(
                    takes ? HttpURLConnection.HTTP_NO_CONTENT : HttpURLConnection.HTTP_UNAVAILABLE,
                    -1);
        }
    }

    private synchronized void take(String line) {
        String[] words = line.split(" ", -1);
        long sequence = Long.parseLong(words[1]);
        long before = last.getOrDefault(words[0], 0L);
        if (flaw.isEmpty() && (sequence > before + 1 || !words[1].equals(words[2]))) {
            flaw = Optional.of(line + " follows " + before);
        }
        if (sequence <= before) repeats++;
        else last.put(words[0], sequence);
    }

    /** The highest sequence number of each entity. */
    synchronized Map<String, Long> last() {
        return Map.copyOf(last);
    }

    /** The first event that has passed another, or whose sequence number is wrong. */
    synchronized Optional<String> flaw() {
        return flaw;
    }

    synchronized long repeats() {
        return repeats;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
