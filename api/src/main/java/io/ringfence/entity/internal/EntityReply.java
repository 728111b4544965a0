package io.ringfence.entity.internal;

import java.util.List;
import java.util.Objects;

/** A reply of the adapter, or a change. */
public sealed interface EntityReply {
    /** The reply of a decision. */
    final class Reply implements EntityReply {
        private final String kind;
        private final Object value;

        /** That of the value; null unless it has been encoded. */
        final transient byte[] json;

        public Reply(String kind, Object value) {
            this(kind, value, null);
        }

        Reply(String kind, Object value, byte[] json) {
            this.kind = kind;
            this.value = value;
            this.json = json;
        }

        /**
         * The encoded reply of a decision within any encoded reply, or no bytes. A value above that
         * size is replaced by a text that gives its size.
         */
        public static byte[] within(byte[] encoded, int bytesMax) {
            return EntityCodec.replyWithin(encoded, bytesMax);
        }

        /** The JSON of the value in such a reply. */
        public static String json(byte[] encoded) {
            return EntityCodec.valueOf(encoded);
        }

        public String kind() {
            return kind;
        }

        public Object value() {
            return value;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Reply that
                    && kind.equals(that.kind)
                    && Objects.equals(value, that.value);
        }

        @Override
        public int hashCode() {
            return Objects.hash(kind, value);
        }

        @Override
        public String toString() {
            return "Reply[kind=" + kind + ", value=" + value + "]";
        }
    }

    /**
     * The state of an entity, which a client decodes with {@link Kind#received}.
     *
     * @param json empty for the empty state
     * @param deleted whether the change has deleted the entity after it had this state
     */
    record State(String id, byte[] json, boolean deleted) implements EntityReply {}

    /** The reply to a {@link Repair}. The order of the constants is part of their encoding. */
    enum Repaired implements EntityReply {
        UNCHANGED,
        CHANGED,
        /** The line is skipped, because its entity has changed since the export. */
        STALE,
        /** The line is skipped, because its entity does not exist. */
        GONE
    }

    /** The reply to an {@link Awaited} command that has left that state as it was. */
    record Unchanged(Reply reply, State state) implements EntityReply {}

    /**
     * Consecutive entities, in the order of their keys.
     *
     * @param more whether later entities may exist. The page may be empty even so
     * @param lastKey the next page starts after this key
     */
    record Page(List<Item> items, boolean more, String lastKey) implements EntityReply {
        /** The value is in the {@link EntityQuery.Scan.Form} of the scan. */
        public record Item(String key, byte[] value) {}

        /** A page that ends with its last item. */
        public Page(List<Item> items, boolean more) {
            this(items, more, items.isEmpty() ? "" : items.get(items.size() - 1).key());
        }
    }
}
