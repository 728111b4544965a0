package io.ringfence.http.internal.server;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tracks a server's connections. Over the limit, it closes those that have been idle longest. For
 * the server's thread only.
 */
public final class Connections {
    /** A client may already be sending on a connection that it used this recently. */
    private static final long IN_USE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_MILLIS = 100;

    private final Vertx vertx;
    private final int max;
    private final Set<HttpConnection> open = new HashSet<>();

    /** The idle connections, ordered by the time of their last response. */
    private final Map<HttpConnection, Long> idle = new LinkedHashMap<>();

    /**
     * These close at the next check. A request already sent is read by then, and keeps its
     * connection open.
     */
    private final Set<HttpConnection> closing = new HashSet<>();

    private boolean checkScheduled;

    public Connections(Vertx vertx, int max) {
        this.vertx = vertx;
        this.max = max;
    }

    public void opened(HttpConnection connection) {
        connection.closeHandler(closed -> forget(connection));
        open.add(connection);
        idle.put(connection, System.nanoTime());
        if (!checkScheduled) evictIdle();
    }

    private void forget(HttpConnection connection) {
        open.remove(connection);
        idle.remove(connection);
        closing.remove(connection);
    }

    /** Marks the connection as busy. Returns false if it is closing: then ignore the request. */
    boolean onRequest(HttpConnection connection) {
        idle.remove(connection);
        closing.remove(connection);
        return open.contains(connection);
    }

    /** Idle connections can be closed, but busy ones cannot, so their number has a limit too. */
    boolean hasTooManyBusy() {
        return open.size() - idle.size() > 2L * max;
    }

    /** The connection closes after the response that is about to be sent. */
    void markClosing(HttpConnection connection) {
        forget(connection);
    }

    void onResponse(HttpConnection connection) {
        if (open.contains(connection)) idle.put(connection, System.nanoTime());
    }

    /**
     * Closes a connection and drops what was not sent, on any thread. The connection's own {@code
     * close} waits until the client has read everything.
     */
    static void abort(HttpConnection connection) {
        ChannelHandlerContext first =
                ((ConnectionBase) connection).channel().pipeline().firstContext();
        // A connection that is closed has no handlers left.
        if (first != null) first.close().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    private void evictIdle() {
        for (HttpConnection connection : List.copyOf(closing)) {
            if (open.size() <= max) break;
            forget(connection);
            connection.close();
        }
        closing.clear();
        checkScheduled = open.size() > max;
        if (!checkScheduled) return;
        long now = System.nanoTime();
        for (Map.Entry<HttpConnection, Long> each : idle.entrySet()) {
            boolean enough = open.size() - closing.size() <= max;
            if (enough || now - each.getValue() < IN_USE_NANOS) break;
            closing.add(each.getKey());
        }
        vertx.setTimer(PAUSE_MILLIS, over -> evictIdle());
    }
}
