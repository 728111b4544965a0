package io.ringfence.app.internal.demo;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The settings of the demo.
 *
 * @param directory contains a data directory for each replica, which the next demo reuses
 * @param httpPort the HTTP port of the first node; the others use the following ports
 * @param arguments further arguments for every node
 */
public record DemoSettings(int nodes, Path directory, int httpPort, List<String> arguments) {
    private static final int NODES_MAX = 9;

    public DemoSettings {
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new IllegalArgumentException(
                    "a demo has from 1 to " + NODES_MAX + " nodes, but was " + nodes);
        }
        if (httpPort < 1 || httpPort + nodes > 65_536) {
            throw new IllegalArgumentException(
                    "there are no " + nodes + " ports from " + httpPort + " on");
        }
        arguments = List.copyOf(arguments);
    }

    List<String> replicas() {
        return IntStream.rangeClosed(1, nodes).mapToObj(i -> "r" + i).toList();
    }
}
