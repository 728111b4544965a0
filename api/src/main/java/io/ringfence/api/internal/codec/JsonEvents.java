package io.ringfence.api.internal.codec;

import io.ringfence.api.EventCodec;

/** Events as JSON. The leader reads each back, as it does with any codec. */
public record JsonEvents<E>(JsonType<E> event) implements EventCodec<E> {
    @Override
    public byte[] encode(E value) {
        return event.write(value);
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
