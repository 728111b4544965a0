package io.ringfence.multijvm.harness;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Comparator;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;

/**
 * Orders the classes so that those with one plan follow one another. Classes that start their own
 * nodes come first, because they are the longest; among them, those that wait for a build are last.
 */
final class ClusterOrder implements ClassOrderer {
    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors()
                .sort(
                        Comparator.comparing(ClusterOrder::cluster)
                                .thenComparing(ClusterOrder::needsBuild)
                                .thenComparing(c -> isLast(c.getTestClass()))
                                .thenComparing(c -> c.getTestClass().getSimpleName()));
    }

    static boolean isLast(Class<?> testClass) {
        SharesCluster shares = testClass.getAnnotation(SharesCluster.class);
        return shares != null && shares.last();
    }

    private static boolean needsBuild(ClassDescriptor ofClass) {
        return !BuildsAhead.of(ofClass.getTestClass()).isEmpty();
    }

    private static String cluster(ClassDescriptor ofClass) {
        return Arrays.stream(ofClass.getTestClass().getDeclaredFields())
                .filter(field -> field.getType() == ClusterExtension.class)
                .map(ClusterOrder::nameOf)
                .findFirst()
                .orElse("");
    }

    private static String nameOf(Field field) {
        try {
            field.setAccessible(true);
            return ((ClusterExtension) field.get(null)).plan().name();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read " + field, e);
        }
    }
}
