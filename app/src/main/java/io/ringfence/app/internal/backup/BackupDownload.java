package io.ringfence.app.internal.backup;

import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.internal.client.Deadline;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.HttpStream;
import io.ringfence.internal.replica.entity.store.EntityBackup;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/**
 * Fetches one snapshot from a node, and checks it.
 *
 * @param progress takes the total in MB, and returns what receives the MB that were saved
 */
record BackupDownload(NodeCalls client, Console console, LongFunction<LongConsumer> progress) {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(30);
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int UNAVAILABLE = 503;
    private static final int MEGABYTE = 1_000_000;

    BackupHeader save(long index, OutputStream out) throws IOException {
        Deadline end = Deadline.in(WRITE_TIMEOUT);
        while (true) {
            HttpRequest request = client.request("/v1/backup?index=" + index);
            try (HttpStream response = client.open(request)) {
                Optional<HttpResponse> refusal = response.errorResponse();
                if (refusal.isEmpty()) return save(response.body(IDLE_TIMEOUT), out);
                String detail = NodeCalls.detail(refusal.get());
                if (refusal.get().status() != UNAVAILABLE || end.isOver()) {
                    throw new IOException(detail);
                }
                console.err().println(detail);
            }
        }
    }

    private BackupHeader save(InputStream body, OutputStream out) throws IOException {
        BackupHeader header = BackupHeader.read(new DataInputStream(body));
        out.write(header.encode());
        Copy copy = new Copy(body, out, header.snapshot().bytes(), progress);
        boolean intact;
        try {
            intact = EntityBackup.verify(header, new BufferedInputStream(copy, BUFFER_BYTES));
        } catch (EOFException e) {
            intact = false;
        }
        if (copy.ended && copy.done != copy.total) {
            throw new IOException(
                    "the connection ended after %d of %d bytes".formatted(copy.done, copy.total));
        }
        if (!intact) throw new IOException("what arrived is damaged: its checksum differs");
        return header;
    }

    /** Saves what is read, and reports the progress. */
    private static final class Copy extends InputStream {
        private final InputStream in;
        private final OutputStream out;
        private final long total;
        private final LongConsumer saved;
        private long done;
        private boolean ended;

        Copy(InputStream in, OutputStream out, long total, LongFunction<LongConsumer> progress) {
            this.in = in;
            this.out = out;
            this.total = total;
            this.saved = progress.apply(total / MEGABYTE);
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
            done += read;
            if (done < total) saved.accept(done / MEGABYTE);
            return read;
        }
    }
}
