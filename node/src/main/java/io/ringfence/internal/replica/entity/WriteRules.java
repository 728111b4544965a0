package io.ringfence.internal.replica.entity;

import io.ringfence.entity.internal.Addressed;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Kinds;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a leader may store of each kind, given the other nodes' releases and the marks of rewrites.
 *
 * @param revisions in which each kind's states are stored, if other nodes may lack the last
 */
record WriteRules(Map<String, Integer> revisions, KindMarks marks, boolean hasClosedKind) {
    static final WriteRules NONE = new WriteRules(Map.of(), KindMarks.NONE, false);

    /** A member that lacks the floor is about to stop, so a write waits instead of going back. */
    static WriteRules of(Kinds kinds, TypeReaders readers) {
        KindMarks marks = readers.marks();
        Map<String, Integer> revisions = new HashMap<>();
        for (Kind<?, ?, ?, ?> kind : kinds.all()) {
            int common = kind.states().lastOf(readers.shapes());
            revisions.put(kind.name(), Math.max(common, marks.floor(kind.name())));
        }
        return new WriteRules(revisions, marks, marks.hasClosedKind());
    }

    int revision(Kind<?, ?, ?, ?> kind) {
        return revisions.getOrDefault(kind.name(), kind.states().last());
    }

    /** Why the decision is rejected, if it stores anything of a closed kind, or sends to one. */
    Optional<String> whyClosed(EncodedDecision<?> decided) {
        if (!hasClosedKind) return Optional.empty();
        Stream<String> written =
                decided.decoded().stream()
                        .map(EntityEvent.class::cast)
                        // An erasure may still remove the count that a deletion has left.
                        .filter(event -> event.hasEvent() || !event.removes())
                        .map(EntityEvent::id);
        Stream<String> receivers =
                decided.effects().sent().stream()
                        .flatMap(sent -> Addressed.of(sent.command().toByteArray()).stream())
                        .map(Addressed::id);
        return Stream.concat(written, receivers)
                .map(EntityIds::kind)
                .filter(marks::isClosed)
                .findFirst()
                .map(
                        ("the kind %1$s is closed for its removal, so nothing is stored in it or"
                                        + " sent to it. To use it again, run ringfence rewrite"
                                        + " %1$s --reopen")
                                ::formatted);
    }
}
