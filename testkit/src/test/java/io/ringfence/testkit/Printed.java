package io.ringfence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;

/** Captures what a check prints to the standard error stream. */
final class Printed {
    private Printed() {}

    /** Runs the check, and returns the lines that contain those words. */
    static String about(String words, MachineCheck<?, ?, ?> check) {
        return about(words, check::run);
    }

    static String about(String words, Runnable check) {
        PrintStream before = System.err;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        System.setErr(new PrintStream(bytes, true, UTF_8));
        try {
            check.run();
        } finally {
            System.setErr(before);
        }
        return bytes.toString(UTF_8)
                .lines()
                .filter(line -> line.contains(words))
                .collect(joining("\n"));
    }
}
