package io.ringfence.internal.client;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.http.HttpConnection;
import org.apache.hc.core5.util.Timeout;

/**
 * A streaming response. Only one thread may read it. Any thread may close it, which unblocks the
 * reader. A response with a status other than 200 has already been read completely.
 */
public final class HttpStream implements AutoCloseable {
    private final HttpResponse head;
    private final InputStream source;
    private final HttpConnection connection;
    private final Runnable abort;
    private final InputStream buffered = new BufferedInputStream(new TimedInput(Optional.empty()));
    private long untilNanos;

    HttpStream(HttpResponse head, InputStream source, HttpConnection connection, Runnable abort) {
        this.head = head;
        this.source = source;
        this.connection = connection;
        this.abort = abort;
    }

    HttpResponse head() {
        return head;
    }

    /** The complete response if its status is not 200; otherwise empty. */
    public Optional<HttpResponse> errorResponse() {
        return head.isOk() ? Optional.empty() : Optional.of(head);
    }

    /** The body. A read that exceeds the timeout throws {@link SocketTimeoutException}. */
    public InputStream body(Duration idleTimeout) {
        return new TimedInput(Optional.of(idleTimeout));
    }

    /** The next byte; negative at the end. A read that has timed out can be repeated. */
    int read() throws IOException {
        return buffered.read();
    }

    void readUntil(long nanos) {
        untilNanos = nanos;
    }

    @Override
    public void close() {
        abort.run();
    }

    private final class TimedInput extends InputStream {
        private final Optional<Duration> idleTimeout;

        TimedInput(Optional<Duration> idleTimeout) {
            this.idleTimeout = idleTimeout;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] to, int offset, int length) throws IOException {
            long nanos = idleTimeout.map(Duration::toNanos).orElse(untilNanos - System.nanoTime());
            long millis = Math.min(TimeUnit.NANOSECONDS.toMillis(nanos), Integer.MAX_VALUE);
            if (millis <= 0) throw new SocketTimeoutException("request timed out");
            try {
                connection.setSocketTimeout(Timeout.ofMilliseconds(millis));
            } catch (IllegalStateException closed) {
                throw new IOException("the stream was closed", closed);
            }
            return source.read(to, offset, length);
        }
    }
}
