package io.ringfence.api.internal.tls;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import akka.remote.artery.tcp.ssl.RotatingKeysSSLEngineProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import scala.Option;

/**
 * Akka's provider for PEM files, with a {@link GuardedEngine} around each engine. The settings name
 * this class, so an actor system needs no setup for the guard.
 */
public final class ArteryTls implements SSLEngineProvider {
    public static final String TRANSPORT = "akka.remote.artery.transport";
    public static final String CERTIFICATE =
            "akka.remote.artery.ssl.rotating-keys-engine.cert-file";
    public static final String KEY = "akka.remote.artery.ssl.rotating-keys-engine.key-file";
    public static final String AUTHORITY =
            "akka.remote.artery.ssl.rotating-keys-engine.ca-cert-file";
    public static final String PROVIDER = "akka.remote.artery.ssl.ssl-engine-provider";

    private static final String TLS = "tls-tcp";

    private final SSLEngineProvider provider;

    /** Called by Akka. */
    public ArteryTls(ActorSystem system) {
        this.provider = new RotatingKeysSSLEngineProvider(system);
    }

    /** The Akka settings for mutual TLS with these files. */
    public static Config settings(File certificate, File key, File authority) {
        return ConfigFactory.parseMap(
                Map.of(
                        TRANSPORT, TLS,
                        PROVIDER, ArteryTls.class.getName(),
                        CERTIFICATE, certificate.getAbsolutePath(),
                        KEY, key.getAbsolutePath(),
                        AUTHORITY, authority.getAbsolutePath()),
                "TLS between nodes");
    }

    /** Turns TLS on if the configuration names {@link Secrets}, and has no TLS of its own. */
    public static Config withSecrets(Config config) {
        return Secrets.of(config)
                .filter(any -> !isOn(config))
                .map(s -> settings(s.certificate(), s.key(), s.authority()).withFallback(config))
                .orElse(config);
    }

    public static boolean isOn(Config config) {
        return config.hasPath(TRANSPORT) && config.getString(TRANSPORT).equals(TLS);
    }

    /** Whether TLS is on, and reads the files in {@link #CERTIFICATE} and its neighbours. */
    public static boolean usesPemFiles(Config config) {
        String name = config.getString(PROVIDER);
        return isOn(config)
                && (name.equals(ArteryTls.class.getName())
                        || name.equals(RotatingKeysSSLEngineProvider.class.getName()));
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        return new GuardedEngine(provider.createServerSSLEngine(hostname, port));
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        return new GuardedEngine(provider.createClientSSLEngine(hostname, port));
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return provider.verifyClientSession(hostname, session);
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return provider.verifyServerSession(hostname, session);
    }
}
