package io.ringfence.testkit;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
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
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir private static Path root;
    private static URLClassLoader compiled;
    private static URLClassLoader instrumented;

    @BeforeAll
    static void compile() throws IOException, InterruptedException {
        Path classes = Files.createDirectory(root.resolve("classes"));
        UserTools.kotlinc(Path.of("src", "test", "kotlin"), classes);
        UserTools.instrument(classes, root.resolve("instrumented"));
        compiled = UserTools.loader(classes);
        instrumented = UserTools.loader(root.resolve("instrumented"));
        // MachineCheck starts other JVMs with this class path.
        System.setProperty("java.class.path", UserTools.classPath(classes));
    }

    @AfterAll
    static void close() throws IOException {
        System.setProperty("java.class.path", CLASS_PATH);
        if (compiled != null) compiled.close();
        if (instrumented != null) instrumented.close();
    }

    @TestFactory
    Stream<DynamicNode> values() throws ClassNotFoundException {
        return checks(compiled, "ValueChecks");
    }

    @TestFactory
    Stream<DynamicNode> releases() throws ClassNotFoundException {
        return checks(compiled, "ReleaseChecks");
    }

    @TestFactory
    Stream<DynamicNode> constructors() throws ClassNotFoundException {
        return checks(compiled, "ConstructorChecks");
    }

    @TestFactory
    Stream<DynamicNode> constructorsWithJacoco() throws ClassNotFoundException {
        return checks(instrumented, "ConstructorChecks");
    }

    @TestFactory
    Stream<DynamicNode> groups() throws ClassNotFoundException {
        return checks(compiled, "GroupChecks");
    }

    @TestFactory
    Stream<DynamicNode> entities() throws ClassNotFoundException {
        return checks(compiled, "EntityChecks");
    }

    @TestFactory
    Stream<DynamicNode> largeEntities() throws ClassNotFoundException {
        return checks(compiled, "LargeEntityChecks");
    }

    @TestFactory
    Stream<DynamicNode> entityChanges() throws ClassNotFoundException {
        return checks(compiled, "EntityChangeChecks");
    }

    private static Stream<DynamicNode> checks(ClassLoader loader, String name)
            throws ClassNotFoundException {
        return Stream.of(loader.loadClass("shop." + name).getDeclaredMethods())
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
