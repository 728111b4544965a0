package io.ringfence.http.internal.server;

import com.typesafe.config.Config;
import io.ringfence.internal.node.validation.ClusterPort;
import io.ringfence.persistence.StartupException;
import java.net.InetAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a server without authentication off the network (ADR 0022). */
public final class Exposure {
    private static final Logger LOG = LoggerFactory.getLogger(Exposure.class);

    private Exposure() {}

    /**
     * @param address to which the server is about to bind
     * @throws StartupException if other machines could use the server without a secret
     */
    public static void check(Config config, Listening listening, InetAddress address) {
        if (address.isLoopbackAddress() || config.getBoolean(ClusterPort.TRUSTED)) return;
        String place = listening.host() + ":" + listening.port();
        if (listening.token().isEmpty()
                && listening.tls().filter(tls -> tls.engine().getNeedClientAuth()).isEmpty()) {
            throw new StartupException(
                    "HTTP does not listen at "
                            + place
                            + " without a token or client certificates, because any process that"
                            + " reaches that port could use all routes. "
                            + ClusterPort.remedy());
        }
        if (listening.tls().isEmpty()) {
            LOG.warn(
                    "HTTP at {} receives its token without TLS: the token can be read on the"
                            + " network (see docs/operate/security.md)",
                    place);
        }
    }
}
