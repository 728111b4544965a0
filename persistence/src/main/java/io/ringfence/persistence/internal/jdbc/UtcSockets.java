package io.ringfence.persistence.internal.jdbc;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import javax.net.SocketFactory;

/**
 * Sockets for the driver, whose sessions start in UTC. The driver puts the JVM's time zone into its
 * startup message, and has no setting against that. A server that does not know the zone rejects
 * the connection. An encrypted message stays as it is: see {@link JvmTimeZone}.
 */
public class UtcSockets extends SocketFactory {
    /** The size of a request for encryption, which may precede the startup message. */
    private static final int REQUEST_BYTES = 8;

    /** A startup message is its length, a version, and names and values that end with a zero. */
    private static final Pattern ZONE =
            Pattern.compile("(?s)^(.{8}(?:[^\0]+\0[^\0]*\0)*?TimeZone\0)[^\0]*");

    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public OutputStream getOutputStream() throws IOException {
                return new Startup(super.getOutputStream());
            }
        };
    }

    @Override
    public Socket createSocket(String host, int port) {
        throw onlyUnconnected();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
        throw onlyUnconnected();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw onlyUnconnected();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
        throw onlyUnconnected();
    }

    private static UnsupportedOperationException onlyUnconnected() {
        return new UnsupportedOperationException("the driver connects its sockets itself");
    }

    /** The driver writes the startup message in one piece. */
    private static final class Startup extends FilterOutputStream {
        private boolean started;

        Startup(OutputStream socket) {
            super(socket);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            boolean first = !started && length > REQUEST_BYTES;
            started |= first;
            if (first && ByteBuffer.wrap(bytes).getInt(offset) == length) {
                out.write(inUtc(new String(bytes, offset, length, StandardCharsets.ISO_8859_1)));
            } else {
                out.write(bytes, offset, length);
            }
        }

        private static byte[] inUtc(String message) {
            byte[] bytes =
                    ZONE.matcher(message)
                            .replaceFirst("$1UTC")
                            .getBytes(StandardCharsets.ISO_8859_1);
            return ByteBuffer.wrap(bytes).putInt(0, bytes.length).array();
        }
    }
}
