package io.ringfence.app.command;

import io.ringfence.http.HttpGroup;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInfo;

/** Runs commands against a group that all tests of a class share. */
public abstract class ServedCommands {
    /** Classes run concurrently, so each has its own group. */
    private static final Map<Class<?>, HttpGroup> GROUPS = new ConcurrentHashMap<>();

    public final Terminal terminal = new Terminal();

    @BeforeAll
    static void serve(TestInfo test) {
        GROUPS.put(test.getTestClass().orElseThrow(), HttpGroup.serving());
    }

    @AfterAll
    static void end(TestInfo test) {
        GROUPS.remove(test.getTestClass().orElseThrow()).close();
    }

    public HttpGroup group() {
        return GROUPS.get(getClass());
    }

    public int run(String... line) {
        return terminal.run(group().port(), line);
    }
}
