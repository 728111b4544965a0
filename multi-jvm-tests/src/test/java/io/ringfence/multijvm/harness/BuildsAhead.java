package io.ringfence.multijvm.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Runs the builds that tests need while other tests wait for timeouts. {@link ClusterOrder}
 * schedules the tests with such a build late.
 */
public final class BuildsAhead implements TestExecutionListener {
    /** Lowers the priority of a command. At the lowest, a busy machine would starve it. */
    public static final String WHEN_IDLE = "nice -n 5 ";

    /** Marks a static method that builds something once, however often it is called. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    public @interface Build {}

    static List<Method> of(Class<?> testClass) {
        return Stream.of(testClass.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Build.class))
                .toList();
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        List<Method> builds =
                plan.getRoots().stream()
                        .flatMap(engine -> plan.getChildren(engine).stream())
                        .flatMap(testClass -> testClass.getSource().stream())
                        .filter(ClassSource.class::isInstance)
                        .flatMap(source -> of(((ClassSource) source).getJavaClass()).stream())
                        .toList();
        Thread builder = new Thread(() -> builds.forEach(BuildsAhead::run), "builds ahead");
        builder.setDaemon(true);
        builder.start();
    }

    private static void run(Method build) {
        try {
            build.setAccessible(true);
            build.invoke(null);
        } catch (ReflectiveOperationException e) {
            Report.line("%s failed, and its story tries again: %s", build, e.getCause());
        }
    }
}
