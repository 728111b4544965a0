package io.ringfence.app.internal.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongConsumer;

/** Copies what is read, and reports the bytes so far. It closes neither stream. */
final class CountedCopy extends InputStream {
    private final InputStream in;
    private final OutputStream out;
    private final LongConsumer progress;
    private long bytes;
    private boolean ended;

    CountedCopy(InputStream in, OutputStream out, LongConsumer progress) {
        this.in = in;
        this.out = out;
        this.progress = progress;
    }

    long bytes() {
        return bytes;
    }

    boolean hasEnded() {
        return ended;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int read = in.read(into, offset, length);
        ended = read < 0;
        if (ended) return read;
        out.write(into, offset, read);
        bytes += read;
        progress.accept(bytes);
        return read;
    }
}
