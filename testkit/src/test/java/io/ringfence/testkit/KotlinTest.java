package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles {@code src/test/kotlin} with the real compiler, and runs each public method of its
 * checks. Neither the compiler nor Kotlin's library is on the class path of Ringfence.
 */
@Tag("ci")
class KotlinTest {
    /** The profile {@code ci} copies the jars here. */
    private static final Path JARS = Path.of("target", "kotlin").toAbsolutePath();

    private static final List<String> LIBRARIES =
            List.of("kotlin-stdlib.jar", "kotlinx-collections-immutable-jvm.jar");

    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir private static Path root;
    private static URLClassLoader compiled;

    @BeforeAll
    static void compile() throws IOException, InterruptedException {
        assertThat(JARS).as("run this test with -Pci").isDirectory();
        Path classes = Files.createDirectory(root.resolve("classes"));
        List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
        List<String> path = new ArrayList<>(List.of(CLASS_PATH, classes.toString()));
        for (String library : LIBRARIES) {
            urls.add(JARS.resolve(library).toUri().toURL());
            path.add(JARS.resolve(library).toString());
        }
        Process compiler =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-XX:+UnlockDiagnosticVMOptions",
                                "-XX:-BytecodeVerificationRemote",
                                "-Xms512m",
                                "-cp",
                                JARS + File.separator + "*",
                                "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
                                "-no-stdlib",
                                "-no-reflect",
                                "-jvm-target",
                                "17",
                                "-cp",
                                String.join(File.pathSeparator, path),
                                "-d",
                                classes.toString(),
                                "src/test/kotlin")
                        .redirectErrorStream(true)
                        .start();
        String output =
                new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(compiler.waitFor()).as(output).isZero();
        compiled = new URLClassLoader(urls.toArray(URL[]::new), KotlinTest.class.getClassLoader());
        // MachineCheck starts other JVMs with this class path.
        System.setProperty("java.class.path", String.join(File.pathSeparator, path));
    }

    @AfterAll
    static void close() throws IOException {
        System.setProperty("java.class.path", CLASS_PATH);
        if (compiled != null) compiled.close();
    }

    @TestFactory
    Stream<DynamicNode> values() throws ClassNotFoundException {
        return checks("ValueChecks");
    }

    @TestFactory
    Stream<DynamicNode> releases() throws ClassNotFoundException {
        return checks("ReleaseChecks");
    }

    @TestFactory
    Stream<DynamicNode> groups() throws ClassNotFoundException {
        return checks("GroupChecks");
    }

    @TestFactory
    Stream<DynamicNode> entities() throws ClassNotFoundException {
        return checks("EntityChecks");
    }

    private static Stream<DynamicNode> checks(String name) throws ClassNotFoundException {
        return Stream.of(compiled.loadClass("shop." + name).getDeclaredMethods())
                .filter(each -> each.getModifiers() == (Modifier.PUBLIC | Modifier.FINAL))
                .sorted(Comparator.comparing(Method::getName))
                .map(each -> dynamicTest(each.getName(), () -> run(each)));
    }

    /** A check may take a directory. */
    private static void run(Method check) throws Throwable {
        Object checks = check.getDeclaringClass().getConstructor().newInstance();
        try {
            if (check.getParameterCount() == 0) check.invoke(checks);
            else check.invoke(checks, Files.createTempDirectory(root, "data"));
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
