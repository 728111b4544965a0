package io.ringfence.spring;

import java.lang.reflect.WildcardType;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;

/**
 * The types by which clients are injected. Kotlin compiles {@code List<Line>} to {@code List<?
 * extends Line>} in a supertype, but not at an injection point. A bean without the wildcard matches
 * both forms.
 */
final class ClientTypes {
    private ClientTypes() {}

    static ResolvableType of(Class<?> type, ResolvableType... arguments) {
        return ResolvableType.forClassWithGenerics(
                type,
                Stream.of(arguments)
                        .map(ClientTypes::withoutWildcards)
                        .toArray(ResolvableType[]::new));
    }

    private static ResolvableType withoutWildcards(ResolvableType type) {
        Class<?> resolved = type.resolve();
        if (resolved == null || type.hasUnresolvableGenerics()) return type;
        if (type.hasGenerics()) return of(resolved, type.getGenerics());
        return type.getType() instanceof WildcardType ? ResolvableType.forClass(resolved) : type;
    }
}
