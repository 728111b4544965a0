package io.ringfence.internal.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Finds out whether a port speaks TLS. Such a port closes a plain request without reading it. */
final class TlsProbe {
    private static final int LIMIT_MILLIS = 1_000;
    private static final int HTTP_PORT = 80;

    /** The first byte of a TLS record with a handshake message. */
    private static final int HANDSHAKE = 22;

    private TlsProbe() {}

    /** Sends a ClientHello, and reads one byte. False when that fails. */
    static boolean speaksTls(URI node) {
        int port = node.getPort() < 0 ? HTTP_PORT : node.getPort();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(node.getHost(), port), LIMIT_MILLIS);
            socket.setSoTimeout(LIMIT_MILLIS);
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            socket.getOutputStream().write(hello.array(), 0, hello.position());
            return socket.getInputStream().read() == HANDSHAKE;
        } catch (IOException | NoSuchAlgorithmException e) {
            return false;
        }
    }
}
