package io.ringfence.entity.internal.merge;

import io.ringfence.api.internal.codec.JsonTree;
import io.ringfence.api.internal.codec.JsonTree.Form;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** Finds the objects that a write has moved to another field, collection or key. */
final class Moves {
    private final List<Origin> left = new ArrayList<>();
    private final List<JsonTree> arrived = new ArrayList<>();

    /** The JSON of lossy objects that may have left their place. */
    private final Set<String> doubtful = new HashSet<>();

    /** The collection that an object has left or joined, as it was before the write. */
    private final IdentityHashMap<JsonTree, JsonTree> collections = new IdentityHashMap<>();

    private final IdentityHashMap<JsonTree, Origin> origins = new IdentityHashMap<>();
    private final Set<JsonTree> movedAway = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The write has taken that part from its place. */
    void leave(Origin part) {
        if (isMovedAway(part)) return;
        if (part.converted().form() != Form.RECORD) {
            part.parts().forEach(this::leave);
        } else if (part.hasParts()) {
            left.add(part);
            doubtAll(part);
        }
    }

    /** An equal object elsewhere may be that one, or may be equal by chance. */
    void doubt(Origin part) {
        if (part.isLossy()) doubtful.add(part.converted().text());
    }

    private void doubtAll(Origin part) {
        if (!part.isLossy()) return;
        doubt(part);
        part.parts().forEach(this::doubtAll);
    }

    void arrive(JsonTree part) {
        if (part.form() == Form.RECORD) arrived.add(part);
    }

    void belongs(JsonTree part, JsonTree collection) {
        collections.put(part, collection);
    }

    /** Null unless the write has moved that object here. */
    Origin originOf(JsonTree written) {
        return origins.get(written);
    }

    boolean isMovedAway(Origin part) {
        return movedAway.contains(part.converted());
    }

    /**
     * Pairs the objects that have left with those that have arrived. If there is a pair, it forgets
     * the others and returns true, and the merge has to be repeated.
     */
    boolean resolve() {
        Pairs pairs = new Pairs(left.stream().map(Origin::converted).toList(), arrived);
        pairs.by(
                part -> Identity.of(part).named() ? List.of(Identity.of(part), part.text()) : null,
                Integer::equals);
        pairs.by(part -> Identity.of(part).name(), (had, has) -> had == 1 && has == 1);
        for (int i = 0; i < left.size(); i++) {
            if (pairs.successor(i) == Pairs.NONE) continue;
            JsonTree from = left.get(i).converted();
            JsonTree to = arrived.get(pairs.successor(i));
            if (!from.isLike(to) && shareCollection(from, to)) continue;
            origins.put(to, left.get(i));
            movedAway.add(from);
        }
        if (origins.isEmpty()) return false;
        left.clear();
        arrived.clear();
        doubtful.clear();
        return true;
    }

    /** Within one collection, the keys or {@link Pairs} have told them apart. */
    @SuppressWarnings("ReferenceEquality") // two collections may have equal contents
    private boolean shareCollection(JsonTree from, JsonTree to) {
        return collections.containsKey(from) && collections.get(from) == collections.get(to);
    }

    /** Whether a lossy object may have been moved, although it was not paired. */
    boolean isAmbiguous() {
        return arrived.stream().anyMatch(part -> doubtful.contains(part.text()));
    }
}
