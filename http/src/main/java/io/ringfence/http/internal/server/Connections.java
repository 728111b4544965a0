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
    private final Map<HttpConnection, Long> unused = new LinkedHashMap<>();

    /**
     * These close at the next check. A request already sent is read by then, and keeps its
     * connection open.
     */
    private final Set<HttpConnection> ending = new HashSet<>();

    private boolean looks;

    public Connections(Vertx vertx, int max) {
        this.vertx = vertx;
        this.max = max;
    }

    public void opened(HttpConnection connection) {
        connection.closeHandler(closed -> forget(connection));
        open.add(connection);
        unused.put(connection, System.nanoTime());
        if (!looks) makeRoom();
    }

    private void forget(HttpConnection connection) {
        open.remove(connection);
        unused.remove(connection);
        ending.remove(connection);
    }

    /** Marks the connection as busy. Returns false if it is closing: then ignore the request. */
    boolean asked(HttpConnection connection) {
        unused.remove(connection);
        ending.remove(connection);
        return open.contains(connection);
    }

    /** The connection closes after the response that is about to be sent. */
    void ends(HttpConnection connection) {
        forget(connection);
    }

    void answered(HttpConnection connection) {
        if (open.contains(connection)) unused.put(connection, System.nanoTime());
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

    private void makeRoom() {
        for (HttpConnection connection : List.copyOf(ending)) {
            if (open.size() <= max) break;
            forget(connection);
            connection.close();
        }
        ending.clear();
        looks = open.size() > max;
        if (!looks) return;
        long now = System.nanoTime();
        for (Map.Entry<HttpConnection, Long> each : unused.entrySet()) {
            boolean enough = open.size() - ending.size() <= max;
            if (enough || now - each.getValue() < IN_USE_NANOS) break;
            ending.add(each.getKey());
        }
        vertx.setTimer(PAUSE_MILLIS, over -> makeRoom());
    }
}
