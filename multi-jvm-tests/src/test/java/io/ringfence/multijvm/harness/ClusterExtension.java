package io.ringfence.multijvm.harness;

import java.util.function.Consumer;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Gives a settled cluster to each test with a {@link TestCluster} parameter, and puts the end of
 * its logs into the message of a test that fails. Classes with {@link SharesCluster} and equal
 * plans use one cluster, since {@link ClusterOrder} runs them one after another. Any other class
 * has a cluster of its own.
 */
public final class ClusterExtension
        implements BeforeAllCallback,
                AfterEachCallback,
                AfterAllCallback,
                ParameterResolver,
                TestExecutionExceptionHandler {

    private static final Namespace HERE = Namespace.create(ClusterExtension.class);

    /** Holds at most one cluster. */
    private static final class Slot {
        private TestCluster cluster;
        private ClusterPlan running;

        /** Whether the current test has the cluster. */
        private boolean taken;

        TestCluster take(ClusterPlan plan) {
            if (cluster == null) start(plan);
            else if (!taken) settle();
            taken = true;
            return cluster;
        }

        private void start(ClusterPlan plan) {
            long began = System.nanoTime();
            cluster = TestCluster.start(plan);
            running = plan;
            long millis = (System.nanoTime() - began) / 1_000_000;
            Report.line(
                    "%s: %d nodes formed in %d ms", plan.name(), plan.replicas().size(), millis);
        }

        private void settle() {
            try {
                cluster.settle();
            } catch (RuntimeException | AssertionError e) {
                AssertionError told = cluster.withLogs(e);
                end();
                throw told;
            }
        }

        void end() {
            if (cluster != null) cluster.close();
            cluster = null;
            running = null;
        }
    }

    private static final Slot SHARED = new Slot();

    /** The one thread that runs all classes with {@link SharesCluster}. */
    private static volatile Thread sharing;

    private final ClusterPlan plan;
    private final Slot own = new Slot();

    public ClusterExtension(ClusterPlan plan) {
        this.plan = plan;
    }

    /** Runs a test on a new cluster, for a plan that only this test has. */
    public static void run(ClusterPlan plan, Consumer<TestCluster> test) {
        try (TestCluster cluster = TestCluster.start(plan)) {
            try {
                test.accept(cluster);
            } catch (RuntimeException | AssertionError e) {
                throw cluster.withLogs(e);
            }
        }
    }

    ClusterPlan plan() {
        return plan;
    }

    private Slot slot(ExtensionContext context) {
        return context.getRequiredTestClass().isAnnotationPresent(SharesCluster.class)
                ? SHARED
                : own;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        boolean shares = slot(context) == SHARED;
        if (shares) {
            sharing = Thread.currentThread();
            context.getRoot().getStore(HERE).put("end", (AutoCloseable) SHARED::end);
        }
        boolean needed = shares && plan.equals(SHARED.running);
        if (!needed && Thread.currentThread().equals(sharing)) SHARED.end();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        slot(context).taken = false;
    }

    @Override
    public void afterAll(ExtensionContext context) {
        own.end();
        if (ClusterOrder.isLast(context.getRequiredTestClass())) SHARED.end();
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure)
            throws Throwable {
        Slot slot = slot(context);
        throw slot.taken ? slot.cluster.withLogs(failure) : failure;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return slot(context).take(plan);
    }
}
