package io.ringfence.testkit;

import java.nio.file.Path;

/** Lets the checks in Kotlin record a history, also on a build server. */
public final class Histories {
    private Histories() {}

    public static EntityCheck writing(EntityCheck check, Path directory) {
        return check.history(new HistoryFolder(directory, true));
    }
}
