package io.ringfence.benchmarks;

import io.ringfence.benchmarks.load.CommandTimes;
import io.ringfence.benchmarks.load.FailoverTimes;
import io.ringfence.benchmarks.load.Measurement;
import io.ringfence.benchmarks.load.Tethered;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * One run of one system, in a separate process with the system's class path.
 *
 * @param system the title of its column
 * @param home the Ringfence checkout to start; for other systems, this checkout
 * @param main {@link Measurement}, {@link CommandTimes} or {@link FailoverTimes}
 * @param seconds the estimated duration
 */
record Turn(
        String system,
        Subject subject,
        Path home,
        Class<?> main,
        List<String> arguments,
        int seconds) {
    /**
     * Starts the process, and returns when it yields to other turns or exits.
     *
     * @param benchmarks the directory of the built modules
     */
    RunningTurn start(Path benchmarks) throws IOException {
        return RunningTurn.start(system, command(benchmarks));
    }

    private List<String> command(Path benchmarks) {
        Path built = benchmarks.resolve(subject.module()).resolve("target");
        String ringfence = home.resolve("node/target/ringfence.jar").toString();
        String classPath =
                String.join(
                        File.pathSeparator,
                        built.resolve("classes").toString(),
                        built.resolve("lib") + "/*",
                        subject.isRingfence() ? ringfence : "");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(Tethered.memoryOptions());
        command.addAll(subject.jvmOptions());
        command.add("-Dringfence.home=" + home);
        command.addAll(List.of("-cp", classPath, Tethered.class.getName(), main.getName()));
        command.addAll(arguments);
        return command;
    }
}
