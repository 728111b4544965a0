package io.ringfence.testkit;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The main class of an {@link OtherJvm}. */
final class OtherMain {
    private static final int PAUSE_MILLIS = 10;

    private OtherMain() {}

    /** The argument is the directory that contains the log, and receives the results. */
    public static void main(String[] arguments)
            throws IOException, ClassNotFoundException, InterruptedException {
        Path directory = Path.of(arguments[0]);
        Path log = directory.resolve("log");
        RemoteCheck remoteCheck;
        try (DataInputStream in = OtherJvm.in(log)) {
            remoteCheck = RemoteCheck.read(in);
        }
        // Wait for the next second, so that even a coarse clock differs from the parent's.
        long startSecond = Files.getLastModifiedTime(log).toMillis() / 1000;
        while (System.currentTimeMillis() / 1000 == startSecond) Thread.sleep(PAUSE_MILLIS);
        try (DataOutputStream out = OtherJvm.out(directory.resolve("results"))) {
            for (Result each : remoteCheck.run()) {
                out.writeUTF(each.stateDigest());
                out.writeUTF(each.replyDigest());
                out.writeUTF(Result.text(each.state()));
                out.writeUTF(Result.text(each.reply()));
            }
        }
    }
}
