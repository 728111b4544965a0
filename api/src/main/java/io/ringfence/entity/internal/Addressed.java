package io.ringfence.entity.internal;

import io.ringfence.entity.internal.encoding.Frames;
import java.util.List;
import java.util.Optional;

/**
 * A message that names its receiver. A release that was rolled back may be unable to decode the
 * command, and must still hold the later messages to that entity behind it (ADR 0081). The bytes
 * are frames, which start with the byte 1, as no command does.
 */
public record Addressed(String id, byte[] command) {
    private static final byte[] MESSAGE = {'M'};

    /** Empty for a client's command, and for a message from before data format 5. */
    public static Optional<Addressed> of(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] != MESSAGE.length) return Optional.empty();
        List<byte[]> parts = Frames.split(bytes, 3);
        return Optional.of(new Addressed(Frames.text(parts.get(1)), parts.get(2)));
    }

    /** The JSON of the user's command. */
    public String json() {
        return EntityCodec.valueOf(command);
    }

    public byte[] bytes() {
        return Frames.join(MESSAGE, Frames.bytes(id), command);
    }
}
