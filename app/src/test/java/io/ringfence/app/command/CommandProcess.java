package io.ringfence.app.command;

import io.ringfence.app.Main;
import io.ringfence.http.HttpGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command line in a JVM of its own, called by a shell. */
public record CommandProcess(HttpGroup group, Path directory, String locale) {
    /** A process that runs the command line directly, with its errors in its output. */
    public static ProcessBuilder java(List<String> jvmOptions, String... args) {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        words.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
        words.addAll(jvmOptions);
        words.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        words.addAll(List.of(args));
        return new ProcessBuilder(words).redirectErrorStream(true);
    }

    /** The exit code and the complete output. */
    record Ended(int exit, String output) {}

    Ended run(String... args) throws IOException, InterruptedException {
        return runIn("", args);
    }

    /** {@code rest} is the shell line after the command. */
    Ended runIn(String rest, String... args) throws IOException, InterruptedException {
        List<String> words = java(List.of(), args).command();
        // A shell passes arguments as bytes, regardless of this JVM's locale.
        Path script = directory.resolve("run.sh");
        Files.writeString(script, "'" + String.join("' '", words) + "' " + rest + "\n");
        Path out = directory.resolve("out");
        ProcessBuilder command = new ProcessBuilder("sh", script.toString());
        command.environment().put("LC_ALL", locale);
        command.environment().putAll(Terminal.environment(group.port()));
        Process process = command.redirectErrorStream(true).redirectOutput(out.toFile()).start();
        int exit = process.waitFor();
        return new Ended(exit, Files.readString(out, StandardCharsets.UTF_8));
    }
}
