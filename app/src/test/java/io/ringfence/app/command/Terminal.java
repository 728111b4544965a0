package io.ringfence.app.command;

import io.ringfence.app.internal.cli.Execution;
import io.ringfence.app.internal.support.Console;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Runs commands as a user types them, and keeps the output of the last one. */
public final class Terminal {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    /** Returns the exit code. */
    public int run(Map<String, String> environment, String... line) {
        out.reset();
        err.reset();
        PrintStream toOut = new PrintStream(out, true, StandardCharsets.UTF_8);
        PrintStream toErr = new PrintStream(err, true, StandardCharsets.UTF_8);
        return Execution.run(new Console(toOut, toErr), environment, line);
    }

    /** Runs against the node at that port, with a timeout long enough for a starting node. */
    public int run(int port, String... line) {
        return run(environment(port), line);
    }

    public static Map<String, String> environment(int port) {
        return Map.of("RINGFENCE_URL", "http://127.0.0.1:" + port, "RINGFENCE_TIMEOUT", "30s");
    }

    public String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    public String err() {
        return err.toString(StandardCharsets.UTF_8);
    }
}
