package io.ringfence.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;

/** A connection on which a test sends arbitrary text, and controls when it reads. */
public final class RawClient implements AutoCloseable {
    private static final int LIMIT_MILLIS = 60_000;

    private final Socket socket = new Socket();

    /**
     * @param text whose line feeds are sent as CRLF
     */
    public RawClient(int port, String text) throws IOException {
        socket.setReceiveBufferSize(4096);
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        socket.setSoTimeout(LIMIT_MILLIS);
        send(text);
    }

    void send(String text) throws IOException {
        socket.getOutputStream().write(text.replace("\n", "\r\n").getBytes(ISO_8859_1));
    }

    /** Reads until the text has arrived or the node has closed the connection. */
    public String readUntil(String text) throws IOException {
        StringBuilder read = new StringBuilder();
        InputStream in = socket.getInputStream();
        byte[] buffer = new byte[1 << 16];
        try {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                int from = Math.max(0, read.length() - text.length());
                read.append(new String(buffer, 0, count, ISO_8859_1));
                if (read.indexOf(text, from) >= 0) break;
            }
        } catch (SocketException reset) {
            read.append("\n").append(reset);
        }
        return read.toString();
    }

    public int status() throws IOException {
        return Integer.parseInt(readUntil("\r\n").split(" ", -1)[1]);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
