package io.ringfence.benchmarks.ringfence;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A lightweight HTTP client, because the load generator shares the CPUs with the servers. One
 * thread serves all keep-alive connections, with one request at a time on each. It opens another
 * connection when all are busy.
 */
final class HttpConnections implements AutoCloseable {
    private final InetSocketAddress server;
    private final Selector selector = Selector.open();
    private final Queue<HttpExchange> waiting = new ConcurrentLinkedQueue<>();
    private final Thread thread = new Thread(this::run, "http-client");
    private volatile boolean closed;

    /** Accessed only by the selector thread. */
    private final Deque<HttpConnection> free = new ArrayDeque<>();

    HttpConnections(String host, int port) throws IOException {
        this.server = new InetSocketAddress(host, port);
        thread.setDaemon(true);
        thread.start();
    }

    /** Completes with the body of a 200 response, and fails for any other status. */
    CompletableFuture<byte[]> send(String method, String path, byte[] body) {
        HttpExchange exchange = HttpExchange.of(method, path, server, body);
        waiting.add(exchange);
        // A response often starts the next request on the selector thread, which needs no wakeup.
        if (Thread.currentThread() != thread) selector.wakeup();
        if (closed) exchange.fail(new IOException("the client is closed"));
        return exchange.answer();
    }

    private void run() {
        try {
            while (!closed) {
                for (HttpExchange next = waiting.poll(); next != null; next = waiting.poll()) {
                    begin(next);
                }
                selector.select(this::proceed);
            }
            for (SelectionKey key : selector.keys()) key.channel().close();
            selector.close();
        } catch (IOException e) {
            closed = true;
            waiting.forEach(exchange -> exchange.fail(e));
        }
    }

    private void begin(HttpExchange exchange) {
        try {
            HttpConnection connection = free.poll();
            if (connection == null) connection = HttpConnection.open(server, selector);
            connection.begin(exchange);
        } catch (IOException e) {
            exchange.fail(e);
        }
    }

    private void proceed(SelectionKey key) {
        HttpConnection connection = (HttpConnection) key.attachment();
        HttpExchange exchange = connection.exchange();
        try {
            if (!connection.proceed()) return;
            free.push(connection);
            exchange.complete();
        } catch (IOException e) {
            connection.close();
            free.remove(connection);
            if (exchange != null) exchange.fail(e);
        }
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
    }
}
