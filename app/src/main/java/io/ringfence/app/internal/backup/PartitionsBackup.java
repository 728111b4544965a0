package io.ringfence.app.internal.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.FileProgress;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeAddresses;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Saves all partitions of a group as one consistent {@link BackupSet}. */
record PartitionsBackup(BackupCommand command, Path directory, Optional<GroupFreeze> freeze) {
    private static final int ATTEMPTS = 3;
    private static final String STAYS_FROZEN =
            "The group stays frozen. Stop its nodes, and run ringfence restore with --partitions,"
                    + " or run ringfence unfreeze.";

    int save() throws InterruptedException {
        try {
            requireEmpty();
            if (freeze.isPresent()) freeze.get().start();
            for (int attempt = 1; ; attempt++) {
                try {
                    return saveOnce();
                } catch (IOException | StartupException e) {
                    if (attempt == ATTEMPTS) throw e;
                    command.console.err().println(Table.plain(e.getMessage()) + "; starting again");
                }
            }
        } catch (IOException | StartupException e) {
            throw new CommandFailure(Exit.REJECTED, "no backup: " + e.getMessage());
        }
    }

    /** An earlier backup could not be replaced in one step. */
    private void requireEmpty() throws IOException {
        String wanted =
                "a group with partitions is saved to a new or empty directory, and " + directory;
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new CommandFailure(Exit.USAGE, wanted + " is a file");
        }
        Files.createDirectories(directory);
        try (Stream<Path> files = Files.list(directory)) {
            if (files.findAny().isPresent()) {
                throw new CommandFailure(Exit.USAGE, wanted + " is not empty");
            }
        }
    }

    /** A failure leaves the directory empty, so that the same command can be repeated. */
    private int saveOnce() throws IOException, InterruptedException {
        if (freeze.isPresent()) freeze.get().awaitDrained();
        JsonNode marks = command.requestSnapshot("/v1/partitions/snapshot");
        List<Path> files = new ArrayList<>();
        for (JsonNode mark : marks.path("partitions")) {
            files.add(BackupSet.file(directory, name(mark)));
        }
        try {
            List<BackupHeader> saved = fetchAll(marks.path("partitions"));
            List<String> digests = saved.stream().map(each -> each.chunks().digest()).toList();
            BackupSet set = new BackupSet(directory, marks.path("group").asText(), digests);
            complete(set);
            files.clear();
            return printSummary(set, saved);
        } finally {
            for (Path file : files) Files.deleteIfExists(file);
        }
    }

    /** Writes the manifest, if a restore of the files would lose and repeat nothing. */
    private void complete(BackupSet set) throws IOException {
        Optional<String> conflicts = set.conflicts();
        if (conflicts.isPresent()) {
            throw new IOException(
                    "the snapshots are of different moments: "
                            + conflicts.get()
                            + ". If a recovery has lost these messages, accept that with ringfence"
                            + " outbox accept --all");
        }
        if (freeze.isEmpty()) {
            set.writeManifest();
        } else if (FrozenBackup.of(set).isPresent()) {
            freeze.get().keepFor(set);
        } else {
            throw new IOException(
                    "messages or events were still in flight, or a release, a consumer or the"
                            + " freeze has changed");
        }
    }

    private int printSummary(BackupSet set, List<BackupHeader> saved) {
        long bytes = saved.stream().mapToLong(each -> each.snapshot().bytes()).sum();
        JsonNode json =
                Json.object()
                        .put("group", set.group())
                        .put("id", set.id())
                        .put("partitions", saved.size())
                        .put("bytes", bytes);
        return command.printResult(
                json,
                "saved %s of the group %s, %,d bytes, to %s"
                                .formatted(
                                        BackupSet.partitions(saved.size()),
                                        set.group(),
                                        bytes,
                                        directory)
                        + (freeze.isPresent() ? System.lineSeparator() + STAYS_FROZEN : ""));
    }

    /** All at once, because a busy replica soon replaces a snapshot that nobody is reading. */
    private List<BackupHeader> fetchAll(JsonNode marks) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<BackupHeader>> pending = new ArrayList<>();
            FileProgress files = command.console.fileProgress("saved");
            marks.forEach(mark -> pending.add(threads.submit(() -> fetch(mark, files))));
            Console.Progress progress =
                    command.console.progress("partitions saved", pending.size());
            List<BackupHeader> saved = new ArrayList<>();
            for (Future<BackupHeader> each : pending) {
                saved.add(each.get());
                progress.at(saved.size());
            }
            return saved;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CommandFailure failure) throw failure;
            throw new IOException(e.getCause().getMessage(), e);
        } finally {
            // A download that is left over must not replace a file of the next attempt.
            threads.shutdown();
            threads.awaitTermination(1, TimeUnit.HOURS);
        }
    }

    private static String name(JsonNode mark) throws IOException {
        String name = mark.path("name").asText();
        if (!name.matches("[A-Za-z0-9_-]+")) {
            throw new IOException("the node has named an invalid partition");
        }
        return name;
    }

    /** Any replica has the snapshot. */
    private BackupHeader fetch(JsonNode mark, FileProgress progress)
            throws IOException, InterruptedException {
        String name = name(mark);
        IOException failure =
                new IOException(
                        "no node with a replica of " + name + " has a server for operators");
        for (JsonNode node : mark.path("urls")) {
            try {
                BackupDownload download =
                        new BackupDownload(callsTo(node.asText(), name), command.console, progress);
                return new BackupCommand.Destination(BackupSet.file(directory, name))
                        .write(out -> download.save(mark.path("index").asLong(), out));
            } catch (IOException e) {
                failure =
                        new IOException(
                                name
                                        + " at "
                                        + node.asText()
                                        + ": "
                                        + Objects.requireNonNullElse(e.getMessage(), e),
                                e);
            }
        }
        throw failure;
    }

    NodeCalls callsTo(String node, String name) throws IOException {
        URI url;
        try {
            url = NodeAddresses.namedBy(command.client().url(), node + "/groups/" + name);
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    e.getMessage() + ". Correct ringfence.status.page on that node", e);
        }
        return new NodeCalls(command.options, List.of(url));
    }
}
