package io.ringfence.app.internal.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.internal.Partition;
import io.ringfence.app.internal.support.FileProgress;
import io.ringfence.app.internal.support.Json;
import io.ringfence.fence.internal.DurableFile;
import io.ringfence.internal.replica.entity.store.EntityBackup;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.persistence.internal.snapshot.BackupRecords;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.internal.partition.MessageCut;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * A backup of all partitions of a group: a directory with a file for each partition, and a manifest
 * that is written last.
 *
 * @param digests of the snapshots, by partition
 */
public record BackupSet(Path directory, String group, List<String> digests) {
    private static final String MANIFEST = "manifest.json";
    private static final int ID_LENGTH = 16;
    private static final int CONFLICTS_SHOWN = 5;

    public static Path file(Path directory, String partitionName) {
        return directory.resolve(partitionName + ".backup");
    }

    /** Such as "1 partition" or "4 partitions". */
    public static String partitions(int count) {
        return count + (count == 1 ? " partition" : " partitions");
    }

    public Path file(int partition) {
        return file(directory, Partition.name(group, partition));
    }

    /** Equal for copies of one backup. */
    public String id() {
        byte[] digest = sha256().digest(String.join(",", digests).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest).substring(0, ID_LENGTH);
    }

    public void writeManifest() throws IOException {
        ObjectNode json = Json.object().put("group", group);
        digests.forEach(json.putArray("sha256")::add);
        DurableFile.write(directory.resolve(MANIFEST), Json.text(json) + "\n");
    }

    /**
     * Reads the manifest, and checks every file against it.
     *
     * @throws IOException if a file is missing, damaged, or of another moment
     */
    public static BackupSet read(Path directory, FileProgress progress) throws IOException {
        Path manifest = directory.resolve(MANIFEST);
        if (!Files.exists(manifest)) {
            throw new IOException(
                    directory
                            + " has no "
                            + MANIFEST
                            + ", so it is not a complete backup of partitions");
        }
        JsonNode json = Json.problem(Files.readAllBytes(manifest));
        List<String> digests = new ArrayList<>();
        json.path("sha256").forEach(each -> digests.add(each.asText()));
        String group = json.path("group").asText();
        if (digests.isEmpty() || !group.matches("[A-Za-z0-9_-]+")) {
            throw new IOException(manifest + " is damaged");
        }
        BackupSet set = new BackupSet(directory, group, digests);
        set.verify(progress);
        return set;
    }

    /** A file that is missing counts as empty. */
    private LongConsumer addTo(FileProgress progress, int partition) {
        return progress.add(Partition.name(group, partition), file(partition).toFile().length());
    }

    private void verify(FileProgress progress) throws IOException {
        List<LongConsumer> checked =
                IntStream.range(0, digests.size()).mapToObj(p -> addTo(progress, p)).toList();
        List<String> foreign = new ArrayList<>();
        for (int p = 0; p < digests.size(); p++) {
            if (!verifiedDigest(p, checked.get(p)).equals(digests.get(p))) {
                foreign.add(file(p).getFileName().toString());
            }
        }
        Optional<String> conflicts = conflicts();
        if (foreign.isEmpty() && conflicts.isEmpty()) return;
        throw new IOException(
                "the files are of different moments"
                        + (foreign.isEmpty()
                                ? ""
                                : ": the manifest does not list this " + String.join(", ", foreign))
                        + conflicts.map(pairs -> "; " + pairs).orElse("")
                        + ". Use the files of one backup");
    }

    private String verifiedDigest(int partition, LongConsumer checked) throws IOException {
        try (DataInputStream in = open(partition)) {
            BackupHeader header = BackupHeader.read(in);
            if (!header.group().equals(Partition.name(group, partition))) {
                throw new IOException(file(partition) + " is a backup of " + header.group());
            }
            var counted = new CountedCopy(in, OutputStream.nullOutputStream(), checked);
            if (EntityBackup.verify(header, counted)) return header.chunks().digest();
            throw new IOException(file(partition) + " is damaged: its checksum differs");
        } catch (EOFException e) {
            throw new IOException(file(partition) + " is damaged: its end is missing", e);
        } catch (StartupException e) {
            throw new IOException(file(partition) + ": " + e.getMessage(), e);
        }
    }

    /** The messages that a restore would lose or repeat; empty if the files are consistent. */
    public Optional<String> conflicts() throws IOException {
        List<MessageCut> cuts = new ArrayList<>();
        for (int p = 0; p < digests.size(); p++) {
            try (DataInputStream in = open(p)) {
                ChunkedSnapshot chunks = BackupHeader.read(in).chunks();
                cuts.add(
                        MessageCut.of(
                                BackupRecords.read(in, chunks, bytes -> {}).effects(),
                                digests.size()));
            }
        }
        List<String> all = MessageCut.conflicts(cuts);
        if (all.isEmpty()) return Optional.empty();
        int shown = Math.min(all.size(), CONFLICTS_SHOWN);
        return Optional.of(
                String.join("; ", all.subList(0, shown))
                        + (all.size() > shown
                                ? "; and so on for " + (all.size() - shown) + " more pairs"
                                : ""));
    }

    public DataInputStream open(int partition) throws IOException {
        if (!Files.exists(file(partition))) throw new IOException(file(partition) + " is missing");
        return new DataInputStream(new BufferedInputStream(Files.newInputStream(file(partition))));
    }

    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }
}
