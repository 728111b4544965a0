package io.ringfence.http.internal.server;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Answers other nodes that discover the cluster over HTTP, as Akka Management does. */
public interface Peers {
    /** The path that other nodes poll. */
    String PATH = "/bootstrap/seed-nodes";

    /** The seed nodes as JSON; empty while there is nothing to report. */
    CompletionStage<Optional<byte[]>> seedNodes();
}
