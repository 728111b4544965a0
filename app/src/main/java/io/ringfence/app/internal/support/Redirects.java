package io.ringfence.app.internal.support;

import io.ringfence.internal.client.HttpResponse;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a node without a replica of a partition may send a command, and with it the token. That
 * node already has the token, so it is trusted to name the other nodes of its cluster.
 */
final class Redirects {

    private static final int TEMPORARY_REDIRECT = 307;
    private static final Pattern PARTITION =
            Pattern.compile("([^?#]*?(/groups/[A-Za-z0-9_-]+-\\d+))/.*");

    private Redirects() {}

    /**
     * The address of the same partition on another node; empty for any other response.
     *
     * @throws CommandFailure if the token would lose TLS, or go to another program on this machine
     */
    static Optional<URI> target(URI from, HttpResponse response) {
        Matcher location = PARTITION.matcher(response.header("Location").orElse(""));
        if (response.status() != TEMPORARY_REDIRECT
                || !location.matches()
                || !from.getPath().endsWith(location.group(2))) {
            return Optional.empty();
        }
        try {
            return Optional.of(NodeAddresses.namedBy(from, location.group(1)));
        } catch (IllegalArgumentException e) {
            throw refused(from, e.getMessage());
        }
    }

    private static CommandFailure refused(URI from, String why) {
        return new CommandFailure(
                Exit.REJECTED,
                Table.plain(
                        "%s has no replica, and its redirect is not followed: %s. Correct"
                                        .formatted(from, why)
                                + " ringfence.status.page on the other node, or use the address of"
                                + " the whole group"));
    }
}
