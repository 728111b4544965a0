package io.ringfence.app.command;

import io.ringfence.http.HttpGroup;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs commands against a group that all tests of a class share. */
public abstract class ServedCommands {
    private static HttpGroup group;

    public final Terminal terminal = new Terminal();

    @BeforeAll
    static void serve() {
        group = HttpGroup.serving();
    }

    @AfterAll
    static void end() {
        group.close();
    }

    public static HttpGroup group() {
        return group;
    }

    public int run(String... line) {
        return terminal.run(group.port(), line);
    }
}
