package io.ringfence.app.internal.backup;

import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.FileProgress;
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

/** Fetches one snapshot from a node, and checks it. */
record BackupDownload(NodeCalls client, Console console, FileProgress progress) {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(30);
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int UNAVAILABLE = 503;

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
        long total = header.snapshot().bytes();
        CountedCopy copy = new CountedCopy(body, out, progress.add(header.group(), total));
        boolean intact;
        try {
            intact = EntityBackup.verify(header, new BufferedInputStream(copy, BUFFER_BYTES));
        } catch (EOFException e) {
            intact = false;
        }
        if (copy.hasEnded() && copy.bytes() != total) {
            throw new IOException(
                    "the connection ended after %d of %d bytes".formatted(copy.bytes(), total));
        }
        if (!intact) throw new IOException("what arrived is damaged: its checksum differs");
        return header;
    }
}
