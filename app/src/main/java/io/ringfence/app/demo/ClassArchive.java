package io.ringfence.app.demo;

import io.ringfence.app.internal.demo.ClassRecording;
import io.ringfence.app.internal.demo.DemoException;
import io.ringfence.app.internal.node.LogConfiguration;
import java.io.IOException;

/**
 * Writes a class data sharing archive, with which a node starts faster ({@code
 * -XX:SharedArchiveFile}). Commands load other classes, so they have a second archive.
 *
 * <p>{@code java -cp ringfence.jar io.ringfence.app.demo.ClassArchive FILE [COMMANDS_FILE]}
 */
public final class ClassArchive {
    private ClassArchive() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        LogConfiguration.useDefault();
        if (arguments.length < 1 || arguments.length > 2) {
            System.err.println(
                    "Give the file for the archive of nodes, and optionally one for commands.");
            System.exit(2);
        }
        try {
            ClassRecording.writeTo(arguments);
        } catch (DemoException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }
}
