package io.ringfence.http.internal.server;

import com.typesafe.config.Config;
import io.netty.util.NetUtil;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps web pages from using a node through their visitor's browser. It applies to requests without
 * a token, because a page cannot make a browser send one.
 *
 * @param allowed the names in {@code ringfence.http.allowed-hosts}, in lower case
 * @param own the host name that the server listens on
 */
public record BrowserGuard(Set<String> allowed, String own) {
    private static final String SETTING = "ringfence.http.allowed-hosts";
    private static final String FETCH_SITE = "Sec-Fetch-Site";
    private static final Pattern SCHEME = Pattern.compile("^[a-z-]+://");
    private static final Pattern PORT = Pattern.compile("(:\\d+)?/?$");

    public static BrowserGuard of(Config config, Listening listening) {
        return new BrowserGuard(
                config.getStringList(SETTING).stream()
                        .map(BrowserGuard::host)
                        .collect(Collectors.toUnmodifiableSet()),
                host(listening.host()));
    }

    /**
     * @param plainLoopback whether the request arrived on loopback, and without TLS
     * @throws Refusal 403 that names the setting
     */
    void check(Request request, boolean plainLoopback) {
        if (allowed.contains("*")) return;
        if (!request.isRead() && isCrossOrigin(request)) {
            String origin = request.header("Origin").orElse("null");
            if (!allowed.contains(host(origin))) {
                throw forbidden("a web page at " + origin + " may not write to this node");
            }
        }
        if (!plainLoopback && allowed.isEmpty()) return;
        String host = host(request.header("Host").orElse(own));
        if (isKnown(host) || !isBrowser(request) || isProxied(request)) return;
        throw forbidden("a browser may not reach this node by the name " + host);
    }

    /** Browsers send {@code Sec-Fetch-Site} to secure addresses, and {@code Origin} to all. */
    private static boolean isCrossOrigin(Request request) {
        Optional<String> site = request.header(FETCH_SITE);
        if (site.isPresent()) return !Set.of("same-origin", "none").contains(site.get());
        Optional<String> origin = request.header("Origin").map(BrowserGuard::authority);
        return origin.isPresent()
                && Stream.of("Host", "X-Forwarded-Host")
                        .map(request::header)
                        .noneMatch(host -> host.map(BrowserGuard::authority).equals(origin));
    }

    /** A page can point its own name at this machine (DNS rebinding), but none of these names. */
    private boolean isKnown(String host) {
        return allowed.contains(host)
                || host.equals(own)
                || host.equals("localhost")
                || host.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
    }

    /**
     * A page can replace {@code User-Agent} in some browsers, but cannot remove {@code
     * Accept-Language}. Node.js sends that header too, with a {@code Sec-Fetch-Mode} that a page
     * cannot set and a browser never sends alone.
     */
    private static boolean isBrowser(Request request) {
        if (has(request, "Sec-Fetch-Mode") && !has(request, FETCH_SITE)) return false;
        String agent = request.header("User-Agent").orElse("");
        return has(request, "Accept-Language")
                || has(request, "Origin")
                || (agent.startsWith("Mozilla/") && !agent.contains("PowerShell"));
    }

    /** A page cannot set {@code Via}, nor {@code Sec-Fetch-Site}, which means TLS to the proxy. */
    private static boolean isProxied(Request request) {
        boolean forwarded =
                Stream.of("Forwarded", "X-Forwarded-For", "X-Forwarded-Proto")
                        .anyMatch(name -> has(request, name));
        return has(request, "Via") || (forwarded && has(request, FETCH_SITE));
    }

    private static boolean has(Request request, String header) {
        return request.header(header).isPresent();
    }

    private static String authority(String origin) {
        return SCHEME.matcher(origin.toLowerCase(Locale.ROOT)).replaceFirst("");
    }

    private static String host(String origin) {
        return PORT.matcher(authority(origin)).replaceFirst("");
    }

    private static Refusal forbidden(String what) {
        return new Refusal(
                Problem.rejected(403, what + ": add the name to " + SETTING + ", or use a token"));
    }
}
