package io.ringfence.multijvm.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A test class whose {@link ClusterExtension} has the same plan as other classes. These classes run
 * one after another, and the others run beside them.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Execution(ExecutionMode.SAME_THREAD)
public @interface SharesCluster {

    /**
     * Whether the class leaves the cluster unfit for others. It runs last, and ends the cluster.
     */
    boolean last() default false;
}
