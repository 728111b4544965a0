package io.ringfence.app.internal.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Durations;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.fence.internal.DurableFile;
import io.ringfence.internal.client.Deadline;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.Result;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.protocol.EntryId;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = {
            "Saves the whole state of the running group, as it is right after one entry.",
            "An existing file is replaced when the new one is complete, and keeps its owner and"
                    + " mode; only you can read a new file. A pipe or device is written to. See"
                    + " restore."
        })
public final class BackupCommand extends ClientCommand {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final int FORBIDDEN = 403;

    @Parameters(
            paramLabel = "FILE",
            description =
                    "Where to save it. For a group with partitions, a new or empty directory.")
    private Path file;

    @Option(
            names = "--freeze",
            description =
                    "For entities: first stop commands and timers, and let messages and outboxes"
                            + " drain. The group stays frozen, and the backup can be restored with"
                            + " another number of partitions.")
    private boolean freezes;

    @Option(
            names = "--drain-timeout",
            paramLabel = "T",
            defaultValue = "60s",
            description =
                    "With --freeze: how long messages and outboxes may take, before the command"
                            + " unfreezes the group and fails (default: ${DEFAULT-VALUE}).")
    private String drainTimeout;

    @Override
    public Integer call() throws InterruptedException {
        if (freezes) {
            try (GroupFreeze freeze = new GroupFreeze(this, Durations.parse(drainTimeout))) {
                return new PartitionsBackup(this, file, Optional.of(freeze)).save();
            }
        }
        if (hasPartitions()) return new PartitionsBackup(this, file, Optional.empty()).save();
        if (Files.isDirectory(file)) {
            throw new CommandFailure(Exit.USAGE, file + " is a directory: name a file in it");
        }
        Destination to = new Destination(file);
        BackupDownload download =
                new BackupDownload(client(), console, console.fileProgress("saved"));
        try {
            // Opens the destination first, so that a wrong path causes no snapshot.
            BackupHeader saved = to.write(out -> download.save(requestSnapshot(), out));
            printSummary(saved, to.isStandardOutput() ? console.err() : console.out());
            return Exit.OK;
        } catch (IOException | StartupException e) {
            throw new CommandFailure(Exit.REJECTED, "no backup: " + e.getMessage());
        }
    }

    /** Only such a group has the route, which the token need not be allowed to read. */
    boolean hasPartitions() {
        HttpResponse found = client().sendUnchecked(client().request("/v1/partitions"));
        return found.isOk() || found.status() == FORBIDDEN;
    }

    private long requestSnapshot() throws InterruptedException {
        return requestSnapshot("/v1/snapshot").path("index").asLong();
    }

    /** A retry is harmless. */
    JsonNode requestSnapshot(String path) throws InterruptedException {
        Deadline end = Deadline.in(REQUEST_TIMEOUT);
        HttpRequest request = client().request(path).as("POST");
        while (true) {
            Result result = client().outcomeOf(request);
            boolean busy = result.isUnserved() || result.kind() == Result.Kind.OVERLOADED;
            if (!busy || result.response().isEmpty() || end.isOver()) {
                HttpResponse response = client().requireServed(request, result);
                return Json.of(NodeCalls.requireSuccess(response));
            }
            console.err().println(result.reason() + "; trying again");
            TimeUnit.SECONDS.sleep(1);
        }
    }

    private void printSummary(BackupHeader saved, PrintStream stream) {
        EntryId at = saved.snapshot().at();
        if (!options.json) {
            stream.printf(
                    "saved the group %s at entry %s, %,d bytes, to %s%n",
                    saved.group(), at, saved.snapshot().bytes(), file);
            return;
        }
        ObjectNode json = Json.object();
        json.put("group", saved.group());
        json.put("epoch", at.epoch().value());
        json.put("index", at.index().value());
        json.put("bytes", saved.snapshot().bytes());
        json.put("sha256", saved.chunks().digest());
        stream.println(Json.text(json));
    }

    /** The path that a backup is written to: a file, a link to a file, a pipe or a device. */
    record Destination(Path named) {
        private static final Path STANDARD_OUTPUT = Path.of("/dev/stdout");

        interface Writing<T> {
            T to(OutputStream out) throws IOException, InterruptedException;
        }

        /** Replaces a file once the new content is durable. Streams to a pipe or a device. */
        <T> T write(Writing<T> writing) throws IOException, InterruptedException {
            if (isStandardOutput() || (Files.exists(named) && !Files.isRegularFile(named))) {
                try (OutputStream out = new FileOutputStream(named.toFile())) {
                    return writing.to(out);
                }
            }
            Path file = DurableFile.resolveLinks(named.toAbsolutePath());
            Path part = part(file);
            try {
                T written = writeAll(part, writing);
                if (Files.exists(file)) copyPermissions(part, file);
                DurableFile.move(part, file);
                return written;
            } finally {
                Files.deleteIfExists(part);
            }
        }

        boolean isStandardOutput() throws IOException {
            return Files.exists(STANDARD_OUTPUT)
                    && Files.exists(named)
                    && Files.isSameFile(named, STANDARD_OUTPUT);
        }

        /** Creates a temporary file that only its owner can read, and that is deleted on exit. */
        private static Path part(Path file) throws IOException {
            try {
                Path part =
                        Files.createTempFile(file.getParent(), file.getFileName() + ".", ".part");
                part.toFile().deleteOnExit();
                return part;
            } catch (FileSystemException e) {
                String reason =
                        e.getReason() == null ? e.getClass().getSimpleName() : e.getReason();
                throw new IOException(
                        "a file cannot be created in " + file.getParent() + ": " + reason, e);
            }
        }

        private static <T> T writeAll(Path part, Writing<T> writing)
                throws IOException, InterruptedException {
            try (FileOutputStream out = new FileOutputStream(part.toFile())) {
                T written = writing.to(out);
                out.getFD().sync();
                return written;
            }
        }

        /** Copies the owner, group and permissions of the old file to the new one. */
        private static void copyPermissions(Path part, Path older) throws IOException {
            var access = Files.getFileAttributeView(part, PosixFileAttributeView.class);
            if (access == null) return;
            PosixFileAttributes was = Files.readAttributes(older, PosixFileAttributes.class);
            try {
                access.setOwner(was.owner());
                access.setGroup(was.group());
            } catch (FileSystemException e) {
                return; // The old file is another user's, and only root can change owners.
            }
            access.setPermissions(was.permissions());
        }
    }
}
