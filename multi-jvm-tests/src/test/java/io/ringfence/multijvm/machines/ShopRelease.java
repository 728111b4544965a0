package io.ringfence.multijvm.machines;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The releases of a user's application, the shop in {@code src/test/releases}: what its log
 * contains, and in which release.
 */
public enum ShopRelease {
    EVENTS_ONE("one", "events"),
    EVENTS_TWO("two", "events"),
    COMMANDS_ONE("one", "commands"),
    COMMANDS_TWO("two", "versions");

    private final String state;
    private final String machine;

    ShopRelease(String state, String machine) {
        this.state = state;
        this.machine = machine;
    }

    /**
     * Compiles the release against the current build.
     *
     * @param user a name that no concurrent test uses
     */
    public Application compile(String user) throws IOException {
        Path jar = NodeProcess.jar();
        List<Path> sources =
                List.of(
                        source("program", "Main"),
                        source(state, "Shop"),
                        source(machine, "Machine"));
        return new Application(
                jar,
                List.of(Application.compile(user + "-" + this, jar, sources)),
                node -> List.of("shop.Main", node.dataDirectory() + "", node.httpPort() + ""));
    }

    private static Path source(String part, String type) {
        return Path.of("src", "test", "releases", part, "shop", type + ".java");
    }
}
