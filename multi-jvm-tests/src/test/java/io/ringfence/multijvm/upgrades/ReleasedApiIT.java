package io.ringfence.multijvm.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.BuildsAhead;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.ClassFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiMethod;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtMethod;
import javassist.Modifier;
import javassist.NotFoundException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that were written for the release still compile and link, as checked by japicmp. */
class ReleasedApiIT {
    private static final Path TODAY = Path.of("..");

    private static final Pattern INTERNAL =
            Pattern.compile(
                    ".*\\.(internal|proto)(\\..*)?|io\\.ringfence\\.(protocol|persistence)\\..*");

    /** These are in internal packages, but appear in the signatures of released methods. */
    private static final Set<String> EXPOSED =
            Set.of(
                    "io.ringfence.internal.runtime.HostPort",
                    "io.ringfence.persistence.snapshot.ChunkConnections$Work");

    /** The release marks these as {@code @hidden}, which their class files do not show. */
    private static final Set<String> HIDDEN =
            Set.of("io.ringfence.http.Token.doubtfulLine()", "io.ringfence.http.Token.readAgain()");

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.get();
    }

    @Test
    void theReleasedApiIsSourceAndBinaryCompatible() throws IOException {
        assertThat(jars(released().root()))
                .as("the release's jars; if one is missing, delete %s", released().root())
                .anyMatch(jar -> jar.toString().contains("ringfence-spring-boot-starter"))
                .anyMatch(jar -> jar.toString().contains("ringfence-testkit"));
        assertThat(incompatibilities(jars(TODAY))).isEmpty();
    }

    @Test
    void removedTypesAndMethodsAreReported(@TempDir Path directory) throws Exception {
        List<JApiCmpArchive> fewer = new ArrayList<>();
        for (JApiCmpArchive each : jars(TODAY)) {
            Path jar = each.getFile().orElseThrow().toPath();
            if (!jar.getFileName().toString().startsWith("ringfence-api-")) continue;
            Path copy = Files.copy(jar, directory.resolve("api.jar"));
            removeRetired(copy);
            fewer.add(new JApiCmpArchive(copy.toFile(), "n.a."));
        }
        assertThat(incompatibilities(fewer))
                .contains("io.ringfence.PartitionStatus", "retired()")
                .contains("io.ringfence.api.", "io.ringfence.app.", "io.ringfence.testkit.");
    }

    private static void removeRetired(Path apiJar) throws Exception {
        try (FileSystem jar = FileSystems.newFileSystem(apiJar)) {
            Path file = jar.getPath("io/ringfence/api/StateMachine.class");
            CtClass type =
                    new ClassPool().makeClass(new ByteArrayInputStream(Files.readAllBytes(file)));
            type.removeMethod(type.getDeclaredMethod("retired"));
            Files.write(file, type.toBytecode());
        }
    }

    /**
     * The report of japicmp on the incompatible classes of today's jars; empty if there are none.
     */
    private static String incompatibilities(List<JApiCmpArchive> today) throws IOException {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(List.of(released().jar().toString()));
        options.setNewClassPath(List.of(new ReleasedBuild(TODAY).jar().toString()));
        // The application supplies Spring, so the jar of a node does not contain it.
        options.getIgnoreMissingClasses()
                .setIgnoreMissingClassRegularExpression(
                        List.of(Pattern.compile("org\\.springframework\\..*")));
        options.getFilters().getExcludes().add((ClassFilter) ReleasedApiIT::isInternal);
        List<JApiClass> broken =
                new JarArchiveComparator(options).compare(jars(released().root()), today);
        Options report = Options.newDefault();
        report.setOutputOnlyModifications(true);
        // This also removes the members that are neither public nor protected.
        new OutputFilter(report).filter(broken);
        broken.forEach(type -> type.getMethods().removeIf(ReleasedApiIT::onlyNamesABound));
        broken.forEach(type -> type.getMethods().removeIf(ReleasedApiIT::wasHidden));
        broken.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
        if (broken.isEmpty()) return "";
        return new StdoutOutputGenerator(report, broken).generate();
    }

    private static boolean wasHidden(JApiMethod method) {
        return method.getOldMethod()
                .map(CtMethod::getLongName)
                .filter(HIDDEN::contains)
                .isPresent();
    }

    /** In Java, {@code ? extends Object} equals {@code ?} (JLS 4.5.1), but not for japicmp. */
    private static boolean onlyNamesABound(JApiMethod method) {
        String before = method.getOldMethod().map(CtMethod::getGenericSignature).orElse("");
        String now = method.getNewMethod().map(CtMethod::getGenericSignature).orElse("");
        return method.getCompatibilityChanges().isEmpty()
                && !before.equals(now)
                && before.equals(now.replace("+Ljava/lang/Object;", "*"));
    }

    /** The jars of the published modules of a checkout. */
    private static List<JApiCmpArchive> jars(Path checkout) throws IOException {
        String name = "ringfence-[a-z-]+-[0-9.]+(-SNAPSHOT)?\\.jar";
        try (Stream<Path> files =
                Files.find(
                        checkout,
                        3,
                        (file, attributes) ->
                                file.getParent() != null
                                        && file.getParent().endsWith("target")
                                        && file.getFileName().toString().matches(name))) {
            return files.map(jar -> new JApiCmpArchive(jar.toFile(), "n.a.")).toList();
        }
    }

    private static boolean isInternal(CtClass type) {
        if (EXPOSED.contains(type.getName())) return false;
        return INTERNAL.matcher(type.getPackageName()).matches() || isInHiddenClass(type);
    }

    /**
     * A public member of a package-private class is not accessible, but japicmp would compare it.
     */
    private static boolean isInHiddenClass(CtClass type) {
        try {
            CtClass outer = type.getDeclaringClass();
            return outer != null
                    && (!Modifier.isPublic(outer.getModifiers()) || isInHiddenClass(outer));
        } catch (NotFoundException e) {
            throw new AssertionError(type.getName(), e);
        }
    }
}
