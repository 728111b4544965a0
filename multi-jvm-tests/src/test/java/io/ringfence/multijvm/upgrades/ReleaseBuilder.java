package io.ringfence.multijvm.upgrades;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Builds the last release once, and keeps it below {@code target/released}.
 *
 * <p>{@code .ci/run} launches this source file while the unit tests wait, so it may use only the
 * JDK.
 */
final class ReleaseBuilder {
    /** The only commit from which a rolling upgrade, and a rollback to it, must work. */
    static final String LAST_RELEASE = "abdd78a3";

    private static final Path BUILDS = Path.of("target", "released").toAbsolutePath();
    private static final long STEP_MINUTES = 30;

    private static final String JVM =
            "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions"
                    + " -XX:-BytecodeVerificationRemote";

    private ReleaseBuilder() {}

    /** Builds the last release. The working directory is that of this module. */
    public static void main(String[] arguments) throws IOException {
        build();
    }

    /** Returns the root of the built sources; empty if the checkout's history lacks the commit. */
    static synchronized Optional<Path> build() throws IOException {
        Path built = Files.createDirectories(BUILDS).resolve(LAST_RELEASE);
        try (FileChannel lock = FileChannel.open(BUILDS.resolve("lock"), CREATE, WRITE)) {
            // Another process may be building the same commit.
            lock.lock();
            if (Files.exists(built)) return Optional.of(built);
            List<String> exists = List.of("git", "cat-file", "-e", LAST_RELEASE + "^{commit}");
            if (!succeeds(exists, BUILDS)) return Optional.empty();
            Path unfinished = Files.createTempDirectory(BUILDS, "unfinished");
            buildIn(unfinished);
            return Optional.of(Files.move(unfinished, built, StandardCopyOption.ATOMIC_MOVE));
        }
    }

    private static void buildIn(Path directory) throws IOException {
        String archive = "--output=" + directory.resolve("released.tar");
        run(List.of("git", "-C", "../../..", "archive", archive, LAST_RELEASE), BUILDS);
        run(List.of("tar", "xf", "released.tar"), directory);
        // The linter takes most of the time of a build, and changes no class.
        Path pom = directory.resolve("pom.xml");
        Files.writeString(pom, Files.readString(pom).replaceAll("<arg>-Xplugin:ErrorProne.*", ""));
        run(maven("app,testkit,spring-boot-starter"), directory);
    }

    /** In a test, this is the Maven that runs the test, with its repository. */
    private static List<String> maven(String modules) {
        String home = System.getProperty("maven.home");
        String repository = System.getProperty("localRepository");
        // At the lowest priority, a busy machine would starve the build.
        List<String> words = new ArrayList<>(List.of("nice", "-n", "5"));
        words.add(home == null ? "mvn" : home + "/bin/mvn");
        words.addAll(List.of("-B", "-ntp", "package", "-pl", modules, "-am", "-Dmaven.test.skip"));
        if (repository != null) words.add("-Dmaven.repo.local=" + repository);
        return words;
    }

    private static void run(List<String> command, Path directory) throws IOException {
        if (!succeeds(command, directory)) {
            throw new IOException("the release cannot be built: see " + log(directory));
        }
    }

    private static boolean succeeds(List<String> command, Path directory) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_TOOL_OPTIONS", JVM);
        builder.redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log(directory).toFile()));
        Process process = builder.start();
        process.onExit().completeOnTimeout(process, STEP_MINUTES, TimeUnit.MINUTES).join();
        if (!process.isAlive()) return process.exitValue() == 0;
        process.destroyForcibly();
        throw new IOException(command + " took more than " + STEP_MINUTES + " minutes");
    }

    private static Path log(Path directory) {
        return directory.resolve("build.log");
    }
}
