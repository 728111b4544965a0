package io.ringfence;

import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import io.ringfence.api.internal.tls.ArteryTls;
import io.ringfence.api.internal.tls.GuardedEngine;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import scala.Option;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;
import scala.reflect.ClassTag;

/**
 * Closes a TLS connection of Artery on which a record is too long for Akka. Without it such a
 * record, also from a sender without a certificate, keeps a thread of the actor system in an
 * endless loop. Keys, handshakes and checks stay those of the provider that it wraps.
 *
 * <p>The actor systems of a {@link ReplicaHost} use this wrapper. So do all that get their TLS from
 * {@code ringfence.secrets-dir}. Pass {@link #setup} to other actor systems that you create.
 */
public final class GuardedTls implements SSLEngineProvider {
    private final SSLEngineProvider provider;

    /** Wraps a provider for your own {@code SSLEngineProviderSetup}. */
    public GuardedTls(SSLEngineProvider provider) {
        this.provider = provider;
    }

    /**
     * Returns the setup for {@code ActorSystemSetup.create}. It wraps the configured provider, and
     * does nothing unless the transport is {@code tls-tcp}.
     */
    public static SSLEngineProviderSetup setup() {
        return SSLEngineProviderSetup.create(system -> new GuardedTls(configured(system)));
    }

    private static SSLEngineProvider configured(ExtendedActorSystem system) {
        String name = system.settings().config().getString(ArteryTls.PROVIDER);
        List<Tuple2<Class<?>, Object>> arguments = List.of(new Tuple2<>(ActorSystem.class, system));
        return system.dynamicAccess()
                .<SSLEngineProvider>createInstanceFor(
                        name,
                        CollectionConverters.asScala(arguments).toList(),
                        ClassTag.apply(SSLEngineProvider.class))
                .fold(
                        e -> {
                            throw new IllegalArgumentException(
                                    ArteryTls.PROVIDER + " = " + name + " cannot be created", e);
                        },
                        created -> created);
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
