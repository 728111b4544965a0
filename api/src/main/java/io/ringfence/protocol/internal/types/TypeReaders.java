package io.ringfence.protocol.internal.types;

import io.ringfence.protocol.internal.TypeShape;
import java.util.List;

/**
 * Who has to read what a leader commits.
 *
 * @param shapes the active one and those of the connected members, unless they are the leader's
 * @param remedy what has to happen before the leader's own shape is active
 * @param alike the members that run the leader's release
 * @param marks those at the end of the leader's log
 */
public record TypeReaders(
        List<TypeShape> shapes, String remedy, List<String> alike, KindMarks marks) {
    /** Those of a leader that has not heard from its members yet. */
    public static final TypeReaders NONE = new TypeReaders(List.of(), "", List.of());

    public TypeReaders(List<TypeShape> shapes, String remedy, List<String> alike) {
        this(shapes, remedy, alike, KindMarks.NONE);
    }
}
