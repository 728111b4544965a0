package io.ringfence.internal.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.apache.hc.client5.http.io.ManagedHttpClientConnection;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.io.CloseMode;

/**
 * An HttpClient connection over a channel's socket. I/O on such a socket is interruptible, and a
 * channel can be checked for staleness without blocking, where HttpClient would wait for a
 * millisecond.
 */
final class Connection extends DefaultBHttpClientConnection implements ManagedHttpClientConnection {
    private static final Http1Config LIMITS =
            Http1Config.custom().setMaxLineLength(1 << 16).setMaxHeaderCount(1000).build();

    private volatile Socket socket;
    private volatile boolean closed;

    Connection() {
        super(LIMITS);
    }

    @Override
    public void bind(Socket bound) throws IOException {
        super.bind(bound);
        bound(bound);
    }

    @Override
    public void bind(SSLSocket secured, Socket plain) throws IOException {
        super.bind(secured, plain);
        bound(secured);
    }

    /** A request that was cancelled must not go on to the next address of its host. */
    private void bound(Socket bound) throws IOException {
        socket = bound;
        if (!closed) return;
        bound.close();
        throw new InterruptedIOException("the request was cancelled");
    }

    @Override
    public Socket getSocket() {
        return socket;
    }

    @Override
    public SSLSession getSSLSession() {
        return socket instanceof SSLSocket secured ? secured.getSession() : null;
    }

    /** Whether the node has closed the connection or sent stray bytes since the last response. */
    @Override
    public boolean isStale() {
        if (!isOpen()) return true;
        SocketChannel channel = socket.getChannel();
        try {
            channel.configureBlocking(false);
            int read = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return read != 0;
        } catch (IOException e) {
            return true;
        }
    }

    @Override
    public void close(CloseMode mode) {
        closed = true;
        super.close(mode);
    }

    @Override
    public void passivate() {
        // Each request sets its own timeout, so the pool has nothing to reset.
    }

    @Override
    public void activate() {
        // See passivate().
    }
}
