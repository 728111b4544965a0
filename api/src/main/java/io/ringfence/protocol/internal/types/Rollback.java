package io.ringfence.protocol.internal.types;

import io.ringfence.protocol.internal.TypeShape;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells a release that was active before from one that has lost names by mistake (ADR 0081). An
 * active shape lists the ids of its predecessors, and a release's shape lists its retired names.
 */
public final class Rollback {
    private static final String EARLIER = "(earlier)";
    private static final String RETIRED = "(retired) ";
    private static final int EARLIER_MAX = 16;

    private Rollback() {}

    /**
     * Whether the release had an earlier shape of the group, and lacks a part of the active one.
     */
    public static boolean is(TypeShape release, TypeShape active) {
        if (!follows(active, release)) return false;
        TypeComparison comparison = TypeComparison.of(active, release);
        return !comparison.unsealed().isEmpty()
                || comparison.gaps().stream()
                        .anyMatch(gap -> !release.defaults().containsKey(RETIRED + gap.name()));
    }

    /** Whether that other shape is among the last predecessors of the active one. */
    public static boolean follows(TypeShape active, TypeShape other) {
        return !active.hasTypesOf(other) && earlier(active).anyMatch(other.id()::equals);
    }

    /**
     * A release that retires all that it lacks goes forward, even to the types of an earlier one.
     */
    public static void retire(String name, SortedMap<String, String> ofRelease) {
        ofRelease.put(RETIRED + name, "true");
    }

    static void remember(TypeShape active, SortedMap<String, String> ofNext) {
        ofNext.put(
                EARLIER,
                Stream.concat(Stream.of(active.id()), earlier(active))
                        .limit(EARLIER_MAX)
                        .collect(Collectors.joining(" ", "\"", "\"")));
    }

    private static Stream<String> earlier(TypeShape active) {
        return Stream.ofNullable(active.defaults().get(EARLIER))
                .flatMap(ids -> Stream.of(TypeComparison.unquoted(ids).split(" ")));
    }
}
