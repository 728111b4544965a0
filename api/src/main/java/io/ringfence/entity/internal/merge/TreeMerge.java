package io.ringfence.entity.internal.merge;

import static io.ringfence.entity.internal.merge.Pairs.NONE;

import io.ringfence.api.internal.codec.JsonTree;
import io.ringfence.api.internal.codec.JsonTree.Form;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Applies to a stored tree what a write has changed in its converted tree. Used once. */
final class TreeMerge {
    /**
     * A part of the result, with its label.
     *
     * @param position the index of the stored part that it replaces or precedes, if that is known
     */
    private record Part(int position, String text) {}

    /** The new elements with one frame, after so many elements that the write has kept. */
    private record Place(int kept, String frame) {}

    private final Set<JsonTree> superseded;
    private final Moves moves = new Moves();
    private final List<Origin> kept = new ArrayList<>();
    private boolean ambiguous;

    /**
     * @param superseded the stored fields that take their converted value
     */
    TreeMerge(Set<JsonTree> superseded) {
        this.superseded = superseded;
    }

    /** Throws {@link IllegalArgumentException} if a kept value could reach another element. */
    String of(Origin root, JsonTree written) {
        String merged = inPlace(root, written, Form.RECORD);
        if (moves.resolve()) {
            kept.clear();
            ambiguous = false;
            merged = inPlace(root, written, Form.RECORD);
        }
        if (!ambiguous && !moves.isAmbiguous()) return merged;
        throw new IllegalArgumentException(
                "the migration drops or changes a part of an element, and the write does not show"
                        + " which element that has become");
    }

    /**
     * The lossy fields that have stayed as they are in the objects that the write has changed. The
     * converted tree is null if the JSON leaves that field out.
     */
    List<Origin> kept() {
        return kept;
    }

    private String inPlace(Origin old, JsonTree written, Form owner) {
        if (old.converted().isLike(written)) return old.stored().text();
        Identity was = Identity.of(old.converted());
        Identity is = Identity.of(written);
        if (old.converted().form() != written.form()
                || !old.hasParts()
                || moves.isMovedAway(old)
                || moves.originOf(written) != null) {
            moves.leave(old);
            return added(written);
        }
        if (was.named() && !was.values().equals(is.values())) {
            if (owner == Form.MAP) moves.doubt(old);
            else moves.leave(old);
            moves.arrive(written);
        }
        return merged(old, written);
    }

    private String added(JsonTree written) {
        Origin from = moves.originOf(written);
        if (from != null) return merged(from, written);
        moves.arrive(written);
        List<String> parts = new ArrayList<>();
        for (JsonTree each : written.parts()) parts.add(each.label() + added(each));
        return written.with(parts);
    }

    private String merged(Origin old, JsonTree written) {
        Level level = new Level(old, written);
        List<Part> parts = new ArrayList<>();
        for (int i = 0; i < level.written.parts().size(); i++) level.add(i, parts);
        level.removeOthers();
        JsonTree frame = sameFrame(old.converted(), written) ? old.stored() : written;
        return frame.with(level.arranged(parts));
    }

    /** The frames of moved objects differ if only one of their places has a sealed type. */
    private static boolean sameFrame(JsonTree one, JsonTree other) {
        return one.open().equals(other.open());
    }

    private static List<String> filled(JsonTree element) {
        return element.parts().stream()
                .filter(field -> !field.isBlank())
                .map(JsonTree::labeled)
                .toList();
    }

    /** The parts of one object or collection. */
    private final class Level {
        private final JsonTree stored;
        private final JsonTree converted;
        private final JsonTree written;
        private final Pairs conversion;
        private final Pairs write;

        Level(Origin old, JsonTree written) {
            this.stored = old.stored();
            this.converted = old.withEmptyCollections(old.converted());
            this.written = old.withEmptyCollections(written);
            this.conversion = Pairs.ofConversion(stored, converted);
            this.write = Pairs.ofWrite(converted, this.written);
        }

        /** Of a converted part; null if the conversion alone has added that part. */
        private Origin origin(int index) {
            int from = conversion.predecessor(index);
            if (from == NONE) return null;
            return new Origin(stored.parts().get(from), converted.parts().get(index));
        }

        void add(int index, List<Part> result) {
            JsonTree part = written.parts().get(index);
            int before = write.predecessor(index);
            Origin old = before == NONE ? null : origin(before);
            if (old != null) {
                String text = old.stored().label() + changed(old, part);
                result.add(new Part(conversion.predecessor(before), text));
            } else if (before == NONE || !converted.parts().get(before).isLike(part)) {
                if (converted.form() != Form.RECORD) moves.belongs(part, converted);
                result.add(new Part(NONE, part.label() + added(part)));
            }
        }

        private String changed(Origin old, JsonTree part) {
            if (superseded.contains(old.stored())) return part.text();
            boolean field = converted.form() == Form.RECORD;
            if (field && old.isLossy() && old.converted().isLike(part)) kept.add(old);
            return inPlace(old, part, converted.form());
        }

        void removeOthers() {
            Map<Place, Set<String>> added = addedFields();
            for (int i = 0, place = 0; i < converted.parts().size(); i++) {
                if (write.successor(i) != NONE) place++;
                Origin old = write.successor(i) == NONE ? origin(i) : null;
                if (old == null) continue;
                if (converted.form() != Form.RECORD) moves.belongs(old.converted(), converted);
                moves.leave(old);
                if (converted.form() != Form.LIST || ambiguous) continue;
                ambiguous =
                        hasTwin(i, i - 1)
                                || hasTwin(i, i + 1)
                                || isReplaced(
                                        old, added.get(new Place(place, old.converted().open())));
            }
        }

        /** Whether the write may have removed that other element instead. */
        private boolean hasTwin(int removed, int other) {
            if (other < 0 || other == converted.parts().size()) return false;
            Origin twin = write.successor(other) == NONE ? null : origin(other);
            return twin != null
                    && twin.converted().isLike(origin(removed).converted())
                    && twin.converted().isLike(written.parts().get(write.successor(other)))
                    && !twin.stored().isLike(origin(removed).stored());
        }

        /** The filled fields of the elements that the write has added to a list. */
        private Map<Place, Set<String>> addedFields() {
            Map<Place, Set<String>> added = new HashMap<>();
            for (int i = 0, place = 0;
                    written.form() == Form.LIST && i < written.parts().size();
                    i++) {
                JsonTree part = written.parts().get(i);
                if (write.predecessor(i) != NONE) place++;
                else if (part.form() != Form.PLAIN && moves.originOf(part) == null) {
                    added.computeIfAbsent(new Place(place, part.open()), any -> new HashSet<>())
                            .addAll(filled(part));
                }
            }
            return added;
        }

        /**
         * Whether the write may have changed the element's identity instead.
         *
         * @param added the fields of the new elements in its place; null if there are none
         */
        private boolean isReplaced(Origin old, Set<String> added) {
            if (added == null || !old.isLossy() || moves.isMovedAway(old)) return false;
            List<String> fields = filled(old.converted());
            return fields.size() < 2 || fields.stream().anyMatch(added::contains);
        }

        /** Adds the parts that the conversion drops, and keeps the order unless the write moves. */
        List<String> arranged(List<Part> parts) {
            int[] ranks = new int[parts.size()];
            boolean ordered = conversion.isOrdered();
            for (int i = parts.size() - 1, next = Integer.MAX_VALUE; i >= 0; i--) {
                int own = parts.get(i).position();
                ranks[i] = own == NONE ? next : own;
                if (own != NONE && ordered) next = own;
            }
            List<Part> ranked = new ArrayList<>();
            for (int i = 0; i < ranks.length; i++) {
                ranked.add(new Part(ranks[i], parts.get(i).text()));
            }
            addDropped(ranked);
            if (write.isOrdered()) ranked.sort(Comparator.comparingInt(Part::position));
            return ranked.stream().map(Part::text).toList();
        }

        /** A write may set a field or key that the conversion has dropped. */
        private void addDropped(List<Part> result) {
            Set<String> set = new HashSet<>();
            written.parts().forEach(part -> set.add(part.label()));
            for (int i = 0; i < stored.parts().size(); i++) {
                JsonTree part = stored.parts().get(i);
                boolean isSet = stored.form() != Form.LIST && set.contains(part.label());
                if (isSet || conversion.successor(i) != NONE) continue;
                if (superseded.contains(part) || !hasRoomFor(part)) continue;
                if (stored.form() == Form.RECORD) kept.add(new Origin(part, null));
                result.add(new Part(i, part.labeled()));
            }
        }

        /** An object that becomes another subtype keeps the fields that both classes have. */
        private boolean hasRoomFor(JsonTree field) {
            Class<?> from = Identity.of(stored).type();
            Class<?> to = Identity.of(written).type();
            if (from == to || from == null || to == null) return true;
            if (to == Identity.of(converted).type()) return true;
            Optional<Type> declared = field.typeIn(from);
            // Only Jackson knows the field behind a name that an annotation gives.
            ambiguous = ambiguous || declared.isEmpty();
            return declared.equals(field.typeIn(to));
        }
    }
}
