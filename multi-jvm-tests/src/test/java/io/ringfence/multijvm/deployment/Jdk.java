package io.ringfence.multijvm.deployment;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;

/** An installed JDK that is recent enough for Ringfence. */
record Jdk(Path home, int version) {
    private static final int OLDEST = 17;
    private static final Path OWN = Path.of(System.getProperty("java.home"));

    /** Common install locations, searched in addition to that of the running JDK. */
    private static final List<Path> PLACES =
            List.of(
                    OWN.resolveSibling(""),
                    Path.of("/usr/lib/jvm"),
                    Path.of(System.getProperty("user.home"), ".sdkman/candidates/java"),
                    Path.of(System.getProperty("user.home"), ".jdks"));

    /** The JDK that runs this test. */
    static Jdk own() {
        return new Jdk(OWN, Runtime.version().feature());
    }

    /** One JDK per version, oldest first. */
    static List<Jdk> all() {
        TreeMap<Integer, Jdk> found = new TreeMap<>();
        found.put(own().version(), own());
        PLACES.stream()
                .flatMap(Jdk::below)
                .sorted(Comparator.comparing(Jdk::home))
                .filter(jdk -> jdk.version() >= OLDEST)
                .forEach(jdk -> found.putIfAbsent(jdk.version(), jdk));
        return List.copyOf(found.values());
    }

    private static Stream<Jdk> below(Path place) {
        if (!Files.isDirectory(place)) return Stream.of();
        try (Stream<Path> homes = Files.list(place)) {
            return homes
                    .filter(home -> Files.isExecutable(java(home)))
                    .filter(home -> Files.isReadable(home.resolve("release")))
                    .map(home -> new Jdk(home, version(home)))
                    .toList()
                    .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads {@code JAVA_VERSION="17.0.15"} from the installation. */
    private static int version(Path home) {
        Properties release = new Properties();
        try (InputStream in = Files.newInputStream(home.resolve("release"))) {
            release.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String version = release.getProperty("JAVA_VERSION", "0").replace("\"", "");
        return Integer.parseInt(version.replaceFirst("\\D.*", ""));
    }

    private static Path java(Path home) {
        return home.resolve("bin").resolve("java");
    }

    Path java() {
        return java(home);
    }
}
