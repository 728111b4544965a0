package io.ringfence.benchmarks.ringfence;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/** A keep-alive connection with at most one request in flight. */
final class HttpConnection {
    private static final int BUFFER_BYTES = 4096;

    private final SocketChannel channel;
    private final SelectionKey key;
    private ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
    private HttpExchange exchange;

    private HttpConnection(SocketChannel channel, Selector selector) throws IOException {
        this.channel = channel;
        this.key = channel.register(selector, SelectionKey.OP_READ, this);
    }

    static HttpConnection open(InetSocketAddress server, Selector selector) throws IOException {
        SocketChannel channel = SocketChannel.open(server);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.configureBlocking(false);
        return new HttpConnection(channel, selector);
    }

    /** The request in flight, or null. */
    HttpExchange exchange() {
        return exchange;
    }

    void begin(HttpExchange next) throws IOException {
        exchange = next;
        received.clear();
        write();
    }

    /** Writes as much as the socket accepts. The selector signals when it accepts more. */
    private void write() throws IOException {
        channel.write(exchange.request());
        boolean more = exchange.request().hasRemaining();
        int wanted = more ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
        if (key.interestOps() != wanted) key.interestOps(wanted);
    }

    /**
     * Continues writing or reading.
     *
     * @return whether the response is complete, which frees the connection
     * @throws IOException if the server closed the connection, or the response is malformed
     */
    boolean proceed() throws IOException {
        if (key.isWritable()) write();
        if (!key.isReadable()) return false;
        if (!received.hasRemaining()) {
            received = ByteBuffer.allocate(received.capacity() * 2).put(received.flip());
        }
        if (channel.read(received) < 0) throw new IOException("the server closed the connection");
        if (exchange == null) throw new IOException("an answer that nobody asked for");
        if (!exchange.read(received.array(), received.position())) return false;
        exchange = null;
        return true;
    }

    void close() {
        try {
            channel.close();
        } catch (IOException e) {
            System.err.println("a connection that failed does not close: " + e);
        }
    }
}
