package io.ringfence.internal.client;

import java.io.IOException;
import java.net.URI;

/** A proxy or another server has responded. It says nothing about what a node has done. */
public final class ForeignResponse extends IOException {
    ForeignResponse(URI node, HttpResponse response) {
        super(
                "the response of %s is not from a Ringfence node (HTTP status %d%s)"
                        .formatted(
                                node,
                                response.status(),
                                response.header("Location").map(to -> ", to " + to).orElse("")));
    }
}
