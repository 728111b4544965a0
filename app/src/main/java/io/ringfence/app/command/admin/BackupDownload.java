package io.ringfence.app.command.admin;

import io.ringfence.app.command.Console;
import io.ringfence.app.command.support.BackupSet;
import io.ringfence.app.command.support.NodeCalls;
import io.ringfence.internal.client.Deadline;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.HttpStream;
import io.ringfence.persistence.BackupHeader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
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
        long total = header.chunks().bytes();
        LongConsumer saved = progress.apply(total / MEGABYTE);
        MessageDigest digest = BackupSet.sha256();
        byte[] buffer = new byte[BUFFER_BYTES];
        long done = 0;
        for (int n = body.read(buffer); n >= 0; n = body.read(buffer)) {
            out.write(buffer, 0, n);
            digest.update(buffer, 0, n);
            done += n;
            if (done < total) saved.accept(done / MEGABYTE);
        }
        if (done != total) {
            throw new IOException(
                    "the connection ended after %d of %d bytes".formatted(done, total));
        }
        if (!HexFormat.of().formatHex(digest.digest()).equals(header.chunks().digest())) {
            throw new IOException("what arrived is damaged: its checksum differs");
        }
        return header;
    }
}
