package io.ringfence;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Another JVM, with the class path and the database template of this one. */
public final class TestJvm {
    private static final String TEMPLATE = "ringfence.embedded-postgres.template-directory";

    private TestJvm() {}

    /** The options that choose each collector of this JDK. */
    public static List<String> collectors() {
        List<String> all = new ArrayList<>();
        for (String name : List.of("Serial", "Parallel", "G1", "Z", "Shenandoah")) {
            all.add("-XX:+Use" + name + "GC");
        }
        if (Runtime.version().feature() >= 25) {
            all.add("-XX:+UseShenandoahGC -XX:ShenandoahGCMode=generational");
        }
        return all;
    }

    /**
     * @param options of the JVM, separated by spaces
     */
    public static ProcessBuilder of(String options, Class<?> program, String... arguments) {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of(("-XX:TieredStopAtLevel=1 " + options).split(" ", -1)));
        words.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
        words.add("-D" + TEMPLATE + "=" + System.getProperty(TEMPLATE, ""));
        words.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        words.addAll(List.of(arguments));
        return new ProcessBuilder(words).redirectErrorStream(true);
    }
}
