package io.ringfence.api.internal.codec;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;

/**
 * Refuses a Jackson that would fail later with a {@link LinkageError}. It loads no class of
 * Jackson, and accepts jars that do not say their version.
 */
public final class JacksonVersion {
    private static final Version LOWEST = Version.parse("2.16");
    private static final String DATABIND = "jackson-databind";
    private static final Optional<String> PROBLEM = problem(JacksonVersion::onClassPath);

    private JacksonVersion() {}

    /** Throws {@link IllegalStateException} with the version that is needed. */
    public static void check() {
        if (PROBLEM.isPresent()) throw new IllegalStateException(PROBLEM.get());
    }

    /** {@code versions} returns the version of an artifact. */
    static Optional<String> problem(Function<String, Optional<String>> versions) {
        Version needed =
                versions.apply(DATABIND)
                        .map(JacksonVersion::minor)
                        .filter(databind -> databind.compareTo(LOWEST) > 0)
                        .orElse(LOWEST);
        for (String artifact : List.of(DATABIND, "jackson-core", "jackson-annotations")) {
            Optional<String> old =
                    versions.apply(artifact).filter(found -> minor(found).compareTo(needed) < 0);
            if (old.isEmpty()) continue;
            return Optional.of(
                    ("%s is %s, but %s or later is needed. Ringfence needs Jackson %s or later,"
                         + " with one version for all its jars: import ringfence-bom, or"
                         + " com.fasterxml.jackson:jackson-bom, and remove older versions from your"
                         + " build")
                            .formatted(artifact, old.get(), needed, LOWEST));
        }
        return Optional.empty();
    }

    private static Version minor(String version) {
        return Version.parse(version.replaceFirst("^(\\d+\\.\\d+).*", "$1"));
    }

    /** Unlike the manifest, this file survives in a jar that is made of several. */
    private static Optional<String> onClassPath(String artifact) {
        String name = "META-INF/maven/com.fasterxml.jackson.core/" + artifact + "/pom.properties";
        try (InputStream in = JacksonVersion.class.getClassLoader().getResourceAsStream(name)) {
            if (in == null) return Optional.empty();
            Properties properties = new Properties();
            properties.load(in);
            return Optional.ofNullable(properties.getProperty("version"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
