package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.nio.charset.StandardCharsets;

/** Encodes commands as text, and counts the entries that it decodes. */
public final class TextFormat implements EntryFormat {
    private int decoded;

    @Override
    public byte[] encode(Entry entry) {
        String payload = ((Content.Command) entry.content()).payload().utf8();
        return (entry.epoch().value()
                        + " "
                        + entry.index().value()
                        + " "
                        + entry.stampMillis()
                        + " "
                        + payload)
                .getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Entry decode(byte[] bytes) {
        decoded++;
        String[] parts = new String(bytes, StandardCharsets.UTF_8).split(" ", 4);
        EntryId id = EntryId.of(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        return Entry.decoded(
                id,
                Long.parseLong(parts[2]),
                new Content.Command(Payload.utf8(parts[3])),
                this,
                bytes);
    }

    int decoded() {
        return decoded;
    }
}
