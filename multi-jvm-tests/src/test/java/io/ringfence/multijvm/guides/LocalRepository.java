package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Terminal;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A local Maven repository in which our modules are installed as a newcomer would do it. All other
 * artifacts are links into the repository of this build.
 */
final class LocalRepository {
    /** How one installs our modules from a clone. */
    private static final String INSTALL = "mvn install -Dmaven.test.skip";

    private static final Path TARGET = Path.of("target").toAbsolutePath();
    private static final Path ROOT = TARGET.resolve("local-repository");
    private static final Path CHECKOUT = TARGET.resolve("checkout");

    /** The build output that is reused. The jars of the modules are built again. */
    private static final Set<String> COMPILED = Set.of("classes");

    /** The build that runs these tests has compiled the sources, and made the application's jar. */
    private static final String BUILT_BEFORE = " -Dmaven.main.skip -Dapplication.keep";

    private static final Duration BUILD = Duration.ofMinutes(15);

    private static boolean made;

    private LocalRepository() {}

    /** Creates the repository as the README says, unless an earlier test did. */
    static synchronized void makeOnce() throws IOException {
        if (made) return;
        assertThat(Path.of("../README.md")).content().contains(INSTALL);
        linkAllButOurs(ROOT);
        delete(CHECKOUT);
        copy(Path.of("..").toAbsolutePath().normalize(), CHECKOUT);
        try {
            run(INSTALL + BUILT_BEFORE, CHECKOUT, "install").succeeds(BUILD);
            made = true;
        } finally {
            delete(CHECKOUT);
        }
    }

    /**
     * Another repository, with the modules of a release.
     *
     * @param ours the directory of our Maven group in that release
     */
    static Path with(Path ours) throws IOException {
        Path root = TARGET.resolve("release-repository");
        linkAllButOurs(root);
        Files.createSymbolicLink(root.resolve("io/ringfence"), ours);
        return root;
    }

    private static void linkAllButOurs(Path root) throws IOException {
        delete(root);
        // Maven passes this property to each test.
        Path outer = Path.of(System.getProperty("localRepository"));
        link(outer, root, "io");
        link(outer.resolve("io"), root.resolve("io"), "ringfence");
    }

    /** Runs a Maven command in that directory, with this repository. */
    static Terminal run(String command, Path directory, String name) {
        return run(ROOT, command, directory, name);
    }

    static Terminal run(Path repository, String command, Path directory, String name) {
        return Terminal.run(
                "%s/bin/%s -B -ntp -Dmaven.repo.local='%s'"
                        .formatted(System.getProperty("maven.home"), command, repository),
                directory,
                name);
    }

    /** Deletes links without following them. */
    private static void delete(Path root) throws IOException {
        if (!Files.exists(root)) return;
        try (Stream<Path> all = Files.walk(root)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(each);
        }
    }

    private static void link(Path from, Path to, String butFor) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.toList()) {
                String name = entry.getFileName().toString();
                if (!name.equals(butFor)) Files.createSymbolicLink(to.resolve(name), entry);
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.walkFileTree(
                from,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes of)
                            throws IOException {
                        // The tree for Pekko is itself in a target directory.
                        if (!directory.equals(from) && !isWanted(directory)) {
                            return FileVisitResult.SKIP_SUBTREE;
                        }
                        Files.createDirectories(to.resolve(from.relativize(directory)));
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes of)
                            throws IOException {
                        if (isTarget(file.getParent())) return FileVisitResult.CONTINUE;
                        Path copy = to.resolve(from.relativize(file));
                        Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    private static boolean isWanted(Path directory) {
        String name = directory.getFileName().toString();
        return isTarget(directory.getParent()) ? COMPILED.contains(name) : !name.equals(".git");
    }

    private static boolean isTarget(Path directory) {
        return directory.endsWith("target") && Files.exists(directory.resolveSibling("pom.xml"));
    }
}
