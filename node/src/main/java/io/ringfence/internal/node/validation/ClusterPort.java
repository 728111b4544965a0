package io.ringfence.internal.node.validation;

import static io.ringfence.internal.node.validation.NodeAddress.BIND;
import static io.ringfence.internal.node.validation.NodeAddress.HOST;

import akka.actor.AddressFromURIString;
import akka.remote.artery.tcp.ConfigSSLEngineProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.api.internal.tls.ArteryTls;
import io.ringfence.internal.replica.config.GuestConfig;
import io.ringfence.persistence.StartupException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps strangers from the port between nodes, which gives full control (ADR 0022). */
public final class ClusterPort {
    public static final String TRUSTED = "ringfence.trusted-network";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterPort.class);

    private static final String MUTUAL =
            "akka.remote.artery.ssl.config-ssl-engine.require-mutual-authentication";

    private ClusterPort() {}

    /** What an operator can do when a node refuses to listen. */
    public static String remedy() {
        return "Run 'ringfence secrets', and set ringfence.secrets-dir (--secrets-dir) to the"
                + " directory that it writes for nodes. Or, if only trusted processes can reach the"
                + " port, set "
                + TRUSTED
                + " = on (--trusted-network). See docs/operate/security.md";
    }

    /**
     * Gives a node without a host name a loopback address, if all its seeds have one. With other
     * seeds the node keeps Akka's default, the machine's address, which {@link #check} judges.
     */
    public static Config withDefaultHost(Config config) {
        List<String> seeds = config.getStringList("akka.cluster.seed-nodes");
        boolean local =
                isDefault(config, HOST)
                        && !seeds.isEmpty()
                        && seeds.stream().allMatch(ClusterPort::isLocalSeed);
        return local ? config.withValue(HOST, ConfigValueFactory.fromAnyRef("127.0.0.1")) : config;
    }

    private static boolean isLocalSeed(String seed) {
        return AddressFromURIString.parse(seed)
                .getHost()
                .filter(host -> host.matches("localhost|127\\.[\\d.]+"))
                .isPresent();
    }

    private static boolean isDefault(Config config, String path) {
        return "reference.conf".equals(config.getValue(path).origin().resource());
    }

    /**
     * May block for a lookup.
     *
     * @throws StartupException if Ringfence's settings make the transport, and either other
     *     machines could join without a certificate, or the files for TLS are unusable
     */
    public static void check(Config config) {
        if (hasOwnTransport(config)) return;
        if (ArteryTls.usesPemFiles(config)) checkFiles(config);
        if (!isExposed(config)) return;
        throw new StartupException(
                "this node does not listen at %s without mutual TLS, because any process that"
                                .formatted(listening(config))
                        + " reaches that port could read and change all data. "
                        + remedy());
    }

    /** For an actor system whose transport is the application's, which {@link #check} accepts. */
    public static void warnIfExposed(Config config) {
        if (!hasOwnTransport(config) || !isExposed(config)) return;
        LOG.warn(
                "the application's actor system listens at {} without mutual TLS: any process that"
                        + " reaches that port controls the cluster. Configure Akka's TLS, or set {}"
                        + " = on",
                listening(config),
                TRUSTED);
    }

    private static boolean hasOwnTransport(Config config) {
        boolean shared = config.getString("ringfence.actor-system").equals("shared");
        boolean ours = config.getString(ArteryTls.PROVIDER).equals(ArteryTls.class.getName());
        return GuestConfig.isGuest(config)
                || (shared && !ours && !isDefault(config, ArteryTls.TRANSPORT));
    }

    private static boolean isExposed(Config config) {
        return !config.getBoolean(TRUSTED) && !isMutual(config) && !NodeAddress.isLoopback(config);
    }

    /** Of Akka's providers, only the one for key stores can waive the client's certificate. */
    private static boolean isMutual(Config config) {
        String provider = config.getString(ArteryTls.PROVIDER);
        return ArteryTls.isOn(config)
                && (!provider.equals(ConfigSSLEngineProvider.class.getName())
                        || config.getBoolean(MUTUAL));
    }

    private static String listening(Config config) {
        String bind = config.getString(BIND);
        String host =
                bind.isEmpty() || NodeAddress.isLoopback(bind) ? config.getString(HOST) : bind;
        return host.startsWith("<") ? "the machine's address" : host;
    }

    /** Akka would report these only with each failed connection. */
    private static void checkFiles(Config config) {
        Path key = Path.of(config.getString(ArteryTls.KEY));
        if (!Files.isReadable(key)) {
            throw new StartupException("the key " + key + " is missing or cannot be read");
        }
        CertificateExpiry.betweenNodes(config).requireValid();
    }
}
