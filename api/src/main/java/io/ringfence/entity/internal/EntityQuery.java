package io.ringfence.entity.internal;

import io.ringfence.entity.internal.encoding.EntityIds;
import java.util.List;

/** The requests that the adapter answers itself. */
public sealed interface EntityQuery {
    /** Queries the {@link EntityReply.State} of one entity. */
    record Read(String id) implements EntityQuery {}

    /**
     * Queries an {@link EntityReply.Page} of one partition.
     *
     * @param after the page starts after this key; empty for the first page
     * @param partitions how many the client queries. Any other number is rejected, because the
     *     client would miss entities
     */
    record Scan(String kind, String prefix, String after, int limit, int partitions, Form form)
            implements EntityQuery {
        /** What a page has beside each key. */
        public enum Form {
            /** Nothing. */
            KEYS,
            /** What {@link Kind#received} decodes. */
            STATES,
            /** Like {@link #EXPORT}. Builds before data format 6 send it. */
            LINES,
            /** The line of an export. Builds whose lines have only a key and a state reject it. */
            EXPORT,
            /** The revision of the state in digits, or 0 for an entity that has only timers. */
            REVISIONS
        }

        /** Throws {@link IllegalArgumentException} unless these are valid arguments of a scan. */
        public static void check(String kind, String prefix, String after, int limit) {
            if (prefix == null || after == null) {
                throw new IllegalArgumentException(
                        "a scan takes \"\", and not null, for all keys and for the first page");
            }
            if (!prefix.isEmpty()) EntityIds.of(kind, prefix);
            if (!after.isEmpty()) EntityIds.of(kind, after);
            if (limit < 1) {
                throw new IllegalArgumentException(
                        "the limit is " + limit + ", but must be at least 1");
            }
        }
    }

    /**
     * Watches some entities of one partition. Each id sets one bit of the filter, so that a poll
     * stays small however many it follows. The client drops the changes of other ids that match.
     */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    record Follow(byte[] filter) implements EntityQuery {
        private static final int BYTES_PER_ID = 64;
        private static final int IDS_OF_FULL_SIZE = 64;

        public static Follow of(List<String> ids) {
            byte[] filter = new byte[BYTES_PER_ID * Math.min(ids.size(), IDS_OF_FULL_SIZE)];
            for (String id : ids) {
                int bit = bitOf(id, filter);
                filter[bit / Byte.SIZE] |= (byte) (1 << (bit % Byte.SIZE));
            }
            return new Follow(filter);
        }

        public boolean matches(String id) {
            int bit = bitOf(id, filter);
            return (filter[bit / Byte.SIZE] & (1 << (bit % Byte.SIZE))) != 0;
        }

        /** Clients and nodes of all releases must agree on this function. */
        private static int bitOf(String id, byte[] filter) {
            return Math.floorMod(id.hashCode(), filter.length * Byte.SIZE);
        }
    }
}
