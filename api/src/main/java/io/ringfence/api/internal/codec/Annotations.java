package io.ringfence.api.internal.codec;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the annotations that may affect the JSON of a class. */
final class Annotations {
    private Annotations() {}

    /** Those of the class, of its members and their parameters, and of its supertypes. */
    static Stream<Annotation> of(Class<?> type) {
        List<AnnotatedElement> parts = new ArrayList<>(List.of(type));
        parts.addAll(List.of(type.getDeclaredFields()));
        for (Executable[] some :
                List.of(type.getDeclaredMethods(), type.getDeclaredConstructors())) {
            parts.addAll(List.of(some));
            for (Executable each : some) parts.addAll(List.of(each.getParameters()));
        }
        Stream<Class<?>> supertypes =
                Stream.concat(
                        Stream.of(type.getInterfaces()),
                        Stream.<Class<?>>ofNullable(type.getSuperclass())
                                .filter(each -> !each.getName().startsWith("java.")));
        return Stream.concat(
                parts.stream().flatMap(part -> Stream.of(part.getDeclaredAnnotations())),
                supertypes.flatMap(Annotations::of));
    }
}
