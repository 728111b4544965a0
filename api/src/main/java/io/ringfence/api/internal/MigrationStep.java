package io.ringfence.api.internal;

import java.lang.reflect.Type;
import java.util.function.Function;

/** The type of one revision of a state, and the conversions from and to the revision before it. */
public record MigrationStep(
        int revision, Type type, Function<Object, ?> forward, Function<Object, ?> back) {}
