package io.ringfence.app;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/** Warnings about a node that can be reached from other machines without a token or TLS. */
final class SecurityWarnings {
    private SecurityWarnings() {}

    static List<String> warnings(NodeSettings settings, boolean clusterTls) {
        List<String> warnings = new ArrayList<>();
        String http = settings.http().host() + ":" + settings.http().port();
        Protection protection = settings.protection();
        boolean https = protection.own().isPresent();
        if (!isLoopback(settings.http().host())) {
            if (protection.token().isEmpty() && protection.clientAuthority().isEmpty()) {
                warnings.add(
                        "HTTP at "
                                + http
                                + " needs no token: any client that reaches it can read and write"
                                + " (see --http-token-file)");
            }
            if (protection.token().isPresent() && !https) {
                warnings.add(
                        "HTTP at "
                                + http
                                + " receives its token without TLS: the token can be read on the"
                                + " network (see --tls-cert)");
            }
        }
        if (!clusterTls && !isLoopback(settings.listening().host())) {
            warnings.add(
                    "nodes talk to each other at "
                            + settings.listening()
                            + " without TLS: any client that reaches that port controls the cluster"
                            + " (see --tls-ca)");
        }
        return warnings;
    }

    /** A name that does not resolve is treated as remote. */
    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
