package io.ringfence.internal.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The node addresses that a client knows, and the one in use. Configured addresses are permanent.
 * Discovered addresses are replaced by the next discovery.
 */
public final class Nodes {
    private final List<URI> given;
    private List<URI> all;
    private URI current;

    public Nodes(List<URI> given) {
        this.given = List.copyOf(given);
        this.all = this.given;
        this.current = given.get(0);
    }

    /**
     * Parses a node address. Credentials in it are dropped, because they are never sent, and the
     * address appears in error messages.
     *
     * @throws IllegalArgumentException with a message for the user if the address is invalid
     */
    public static URI address(String text) {
        String shown = text.replaceFirst("(?<=//).*@", "");
        try {
            URI node = new URI(text.replaceFirst("(?<=//)[^/]*@", "").replaceFirst("/+$", ""));
            boolean http = "http".equals(node.getScheme()) || "https".equals(node.getScheme());
            if (http && node.getHost() != null) return node;
        } catch (URISyntaxException e) {
            throw invalid(shown);
        }
        throw invalid(shown);
    }

    private static IllegalArgumentException invalid(String text) {
        return new IllegalArgumentException(
                "'" + text + "' is not an address of a node such as http://127.0.0.1:8081");
    }

    public synchronized URI current() {
        return current;
    }

    public synchronized List<URI> all() {
        return all;
    }

    /** Fails over to the next node, unless the client has already left this one. */
    public synchronized void leave(URI node) {
        if (!node.equals(current)) return;
        current = all.get((all.indexOf(node) + 1) % all.size());
    }

    public synchronized void learn(List<URI> discovered) {
        Set<URI> known = new LinkedHashSet<>(given);
        known.addAll(discovered);
        known.add(current);
        all = List.copyOf(known);
    }
}
