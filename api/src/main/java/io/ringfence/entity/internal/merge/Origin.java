package io.ringfence.entity.internal.merge;

import io.ringfence.api.internal.codec.JsonTree;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A part of the stored state, and what a conversion forward and back makes of that part. */
record Origin(JsonTree stored, JsonTree converted) {
    boolean isLossy() {
        return !stored.isLike(converted);
    }

    boolean hasParts() {
        return stored.form() == converted.form() && stored.form() != JsonTree.Form.PLAIN;
    }

    /**
     * That later form of the object, with the empty collections that its JSON leaves out although
     * the conversion has taken elements from them.
     */
    JsonTree withEmptyCollections(JsonTree later) {
        if (stored.form() != JsonTree.Form.RECORD) return later;
        List<JsonTree> empty = new ArrayList<>();
        for (JsonTree field : stored.parts()) {
            if (!(field.source() instanceof Collection || field.source() instanceof Map)) continue;
            int left = field(converted, field).map(own -> own.parts().size()).orElse(0);
            if (left < field.parts().size()
                    && field(later, field).isEmpty()
                    && isIn(later, field)) {
                empty.add(field.emptied());
            }
        }
        return empty.isEmpty() ? later : later.plus(empty);
    }

    private boolean isIn(JsonTree object, JsonTree field) {
        Class<?> from = Identity.of(stored).type();
        Class<?> to = Identity.of(object).type();
        return from == to || (to != null && field.typeIn(to).isPresent());
    }

    private static Optional<JsonTree> field(JsonTree object, JsonTree like) {
        return object.parts().stream().filter(each -> each.label().equals(like.label())).findAny();
    }

    /** Those that both have. */
    List<Origin> parts() {
        List<Origin> all = new ArrayList<>();
        if (!hasParts()) return all;
        Pairs pairs = Pairs.ofConversion(stored, converted);
        for (int i = 0; i < converted.parts().size(); i++) {
            if (pairs.predecessor(i) == Pairs.NONE) continue;
            all.add(new Origin(stored.parts().get(pairs.predecessor(i)), converted.parts().get(i)));
        }
        return all;
    }
}
