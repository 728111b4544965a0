package io.ringfence.http.internal.server;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.ringfence.http.tls.ServerTls;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * Gives Vert.x an engine from {@link ServerTls} for each connection. With Vert.x's own options, a
 * replaced certificate would stay in use for as long as a client resumes its TLS session.
 */
public final class TlsEngines extends SSLEngineOptions {
    private final ServerTls tls;

    public TlsEngines(ServerTls tls) {
        this.tls = tls;
    }

    @Override
    public SSLEngineOptions copy() {
        return new TlsEngines(tls);
    }

    @Override
    public SslContextFactory sslContextFactory() {
        return () -> new Engines(tls);
    }

    private static final class Engines extends SslContext {
        private final ServerTls tls;

        Engines(ServerTls tls) {
            this.tls = tls;
        }

        @Override
        public boolean isClient() {
            return false;
        }

        @Override
        public List<String> cipherSuites() {
            return List.of(tls.engine().getEnabledCipherSuites());
        }

        @Override
        @SuppressWarnings("deprecation") // the method is abstract
        public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
            return List::of;
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator) {
            return tls.engine();
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
            return tls.engine();
        }

        @Override
        public SSLSessionContext sessionContext() {
            return tls.engine().getSession().getSessionContext();
        }
    }
}
