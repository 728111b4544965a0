package io.ringfence.http.tls;

import io.ringfence.http.internal.tls.Tls;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** A TLS handshake between a client and a server, in memory. */
final class Handshake {
    private static final int ROUNDS_MAX = 100;

    private Handshake() {}

    /** The certificate that the server presents. */
    static X509Certificate certificate(ServerTls tls, Path authority) throws SSLException {
        SSLEngine server = tls.engine();
        SSLEngine client = Tls.context(Optional.empty(), Optional.of(authority)).createSSLEngine();
        client.setUseClientMode(true);
        client.beginHandshake();
        ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
        ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
        for (int round = 0; round < ROUNDS_MAX && !isOver(client, server); round++) {
            step(client, toClient, toServer);
            step(server, toServer, toClient);
        }
        return (X509Certificate) client.getSession().getPeerCertificates()[0];
    }

    private static boolean isOver(SSLEngine client, SSLEngine server) {
        HandshakeStatus none = HandshakeStatus.NOT_HANDSHAKING;
        return client.getHandshakeStatus() == none && server.getHandshakeStatus() == none;
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        ByteBuffer nothing = ByteBuffer.allocate(0);
        ByteBuffer words = ByteBuffer.allocate(1 << 16);
        engine.wrap(nothing, out);
        tasks(engine);
        in.flip();
        engine.unwrap(in, words);
        in.compact();
        tasks(engine);
    }

    private static void tasks(SSLEngine engine) {
        for (Runnable task = engine.getDelegatedTask(); task != null; ) {
            task.run();
            task = engine.getDelegatedTask();
        }
    }
}
