package io.ringfence.multijvm.harness;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Gives each test a settled cluster, and puts the end of its logs into the message of a test that
 * fails. Classes with {@link SharesCluster} and equal plans use one cluster, since {@link
 * ClusterOrder} runs them one after another. Any other class has a cluster of its own.
 */
public final class ClusterExtension
        implements BeforeAllCallback,
                BeforeEachCallback,
                AfterAllCallback,
                ParameterResolver,
                TestExecutionExceptionHandler {
    private static final Namespace HERE = Namespace.create(ClusterExtension.class);

    /** Holds at most one cluster. */
    private static final class Slot {
        private TestCluster cluster;
        private ClusterPlan running;

        void start(ClusterPlan plan) {
            long began = System.nanoTime();
            cluster = TestCluster.start(plan);
            running = plan;
            long millis = (System.nanoTime() - began) / 1_000_000;
            Report.line(
                    "%s: %d nodes formed in %d ms", plan.name(), plan.replicas().size(), millis);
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
    public void beforeEach(ExtensionContext context) {
        Slot slot = slot(context);
        if (slot.cluster == null) slot.start(plan);
        try {
            slot.cluster.settle();
        } catch (RuntimeException | AssertionError e) {
            AssertionError told = slot.cluster.withLogs(e);
            slot.end();
            throw told;
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        own.end();
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
        throw slot(context).cluster.withLogs(failure);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return slot(context).cluster;
    }
}
