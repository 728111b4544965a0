package io.ringfence.internal.replica.entity;

import io.ringfence.api.internal.codec.JsonSource;
import io.ringfence.entity.internal.EntityQuery.Scan;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.EntityReply.Page;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.protocol.internal.effects.PendingEffects;
import java.util.ArrayList;
import java.util.List;

/**
 * One partition's answer to a scan.
 *
 * @param bytesMax only a page of one entity exceeds it
 * @param replyBytesMax no page exceeds it
 */
public record ScanPage(Kind<?, ?, ?, ?> kind, Scan scan, int bytesMax, int replyBytesMax) {
    /** Covers the frames around a key and its value. */
    private static final int ITEM_BYTES = 12;

    /**
     * Blocks, and calls the user's constructors. Throws {@code StateUnavailable} if a read fails.
     *
     * @param effects those after the same entry as the entities
     */
    public Page read(EntityMap entities, PendingEffects effects) {
        EntityRange range = EntityRange.read(entities, scan, bytesMax);
        List<Page.Item> items = new ArrayList<>();
        long bytes = 0;
        for (EntityRange.Item stored : range.items()) {
            int keyBytes = ITEM_BYTES + Frames.bytes(stored.key()).length;
            byte[] value = value(stored, effects, replyBytesMax - keyBytes);
            if (keyBytes + value.length > replyBytesMax) {
                value = tooLarge(stored, value.length);
            }
            bytes += keyBytes + value.length;
            if (bytes > bytesMax && !items.isEmpty()) return new Page(items, true);
            items.add(new Page.Item(stored.key(), value));
        }
        // A key after the last item needs room in the reply.
        boolean fits = bytes + ITEM_BYTES + Frames.bytes(range.lastKey()).length <= replyBytesMax;
        return fits || items.isEmpty()
                ? new Page(items, range.more(), range.lastKey())
                : new Page(items, range.more());
    }

    private byte[] value(EntityRange.Item stored, PendingEffects effects, int room) {
        return switch (scan.form()) {
            case KEYS -> Frames.NONE;
            case REVISIONS -> Frames.bytes(Integer.toString(stored.stored().revision()));
            case STATES -> forClient(id(stored.key()), stored.state());
            case LINES, EXPORT ->
                    new ExportLine(kind, stored)
                            .bytes(effects, Math.min(room, JsonSource.BYTES_MAX));
        };
    }

    private String id(String key) {
        return EntityIds.of(kind.name(), key);
    }

    private byte[] forClient(String id, byte[] state) {
        try {
            return kind.forClient(new EntityReply.State(id, state, false)).json();
        } catch (IllegalArgumentException e) {
            return Kind.unreadable(id, e).json();
        }
    }

    private byte[] tooLarge(EntityRange.Item stored, int bytes) {
        String why =
                "the state has %d bytes, and a reply may have %d (ringfence.reply-size)"
                        .formatted(bytes, replyBytesMax);
        return scan.form() == Scan.Form.STATES
                ? Kind.unreadable(id(stored.key()), new IllegalArgumentException(why)).json()
                : new ExportLine(kind, stored).withoutContent(why);
    }
}
