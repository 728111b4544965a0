package io.ringfence.api.internal.codec;

import io.ringfence.api.EventCodec;
import io.ringfence.api.internal.values.Difference;
import java.util.Optional;

/** Events as JSON. The leader reads each back, as it does with any codec. */
public record JsonEvents<E>(JsonType<E> event) implements EventCodec<E> {
    JsonEvents<E> in(int format) {
        return new JsonEvents<>(event.in(format));
    }

    @Override
    public byte[] encode(E value) {
        if (!event.isFirstFormat()) return event.write(value);
        try {
            byte[] bytes = event.write(value);
            Optional<String> lost = Difference.ignoringOrder(value, event.readAsFirstBuilds(bytes));
            if (lost.isEmpty()) return bytes;
            throw new IllegalArgumentException(lost.get());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "data format "
                            + JsonFormat.FIRST
                            + ", which is active until all members are upgraded, cannot store the"
                            + " event: "
                            + e.getMessage(),
                    e);
        }
    }

    @Override
    public E decode(byte[] bytes) {
        return event.readStored(bytes);
    }

    /** Decodes what {@link #encode} has just written, and so lacks no field. */
    public E readBack(byte[] bytes) {
        return event.read(bytes);
    }
}
