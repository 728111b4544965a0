package io.ringfence.persistence.internal.postgres;

import io.ringfence.persistence.StartupException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.jar.JarEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.tukaani.xz.XZInputStream;

/** The class path archive of the PostgreSQL binaries for this platform. */
final class PostgresArchive {
    private static final int BUFFER_BYTES = 1 << 16;

    private final String resource;
    private final String digest;

    private PostgresArchive(String resource, String digest) {
        this.resource = resource;
        this.digest = digest;
    }

    static PostgresArchive ofThisMachine() {
        String resource = "postgres-" + system() + "-" + architecture() + ".txz";
        try {
            return new PostgresArchive(resource, digestOf(resource));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Identifies the content: archives with equal digests contain the same binaries. */
    String digest() {
        return digest;
    }

    /**
     * Durably unpacks the files that are missing or have the wrong size into an existing directory.
     * Leaves the other files alone, because they may be running.
     *
     * @return one line for each file and link, with its size and name
     */
    List<String> unpack(Path directory) throws IOException {
        List<String> files = new ArrayList<>();
        try (InputStream packed = open(resource);
                TarArchiveInputStream tar =
                        new TarArchiveInputStream(
                                new XZInputStream(new BufferedInputStream(packed, BUFFER_BYTES)))) {
            for (TarArchiveEntry entry = tar.getNextEntry();
                    entry != null;
                    entry = tar.getNextEntry()) {
                unpack(entry, tar, directory);
                if (!entry.isDirectory()) files.add(entry.getSize() + " " + entry.getName());
            }
        }
        return files;
    }

    private void unpack(TarArchiveEntry entry, InputStream content, Path directory)
            throws IOException {
        Path target = directory.resolve(entry.getName()).normalize();
        if (!target.startsWith(directory)) {
            throw new IOException(resource + " has an entry outside: " + entry.getName());
        }
        Files.createDirectories(entry.isDirectory() ? target : target.getParent());
        if (entry.isSymbolicLink()) {
            if (Files.isSymbolicLink(target)) return;
            Files.createSymbolicLink(target, Path.of(entry.getLinkName()));
        } else if (entry.isFile() && !isComplete(target, entry.getSize())) {
            Path fresh = target.resolveSibling(target.getFileName() + ".new");
            Files.copy(content, fresh, StandardCopyOption.REPLACE_EXISTING);
            if ((entry.getMode() & 0b001_000_000) != 0
                    && !fresh.toFile().setExecutable(true, false)) {
                throw new IOException(fresh + " cannot be made executable");
            }
            try (FileChannel written = FileChannel.open(fresh, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /**
     * Whether the file exists with that size. A temp file cleaner or a power loss can leave an
     * empty file. A link has size 0.
     */
    static boolean isComplete(Path file, long bytes) throws IOException {
        if (Files.isSymbolicLink(file)) return bytes == 0;
        return Files.isRegularFile(file) && Files.size(file) == bytes;
    }

    private static InputStream open(String resource) throws IOException {
        InputStream packed = PostgresArchive.class.getResourceAsStream("/" + resource);
        if (packed == null) {
            throw new StartupException(
                    "this build of Ringfence carries no PostgreSQL for this machine ("
                            + resource
                            + "): give the node a database with --jdbc-url");
        }
        return packed;
    }

    /** Uses the jar's stored checksum if possible, because hashing would delay every start. */
    private static String digestOf(String resource) throws IOException {
        URL place = PostgresArchive.class.getResource("/" + resource);
        if (place != null && place.openConnection() instanceof JarURLConnection jar) {
            JarEntry entry = jar.getJarEntry();
            return "%08x%08x".formatted(entry.getCrc(), entry.getSize());
        }
        try (InputStream packed = open(resource)) {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int read = packed.read(buffer); read >= 0; read = packed.read(buffer)) {
                digest.update(buffer, 0, read);
            }
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java has SHA-256", e);
        }
    }

    private static String system() {
        String name = System.getProperty("os.name").toLowerCase(Locale.ROOT);
        return name.startsWith("mac") ? "darwin" : name;
    }

    private static String architecture() {
        String name = System.getProperty("os.arch").toLowerCase(Locale.ROOT);
        return switch (name) {
            case "amd64", "x86_64" -> "x86_64";
            case "aarch64", "arm64" -> "arm_64";
            default -> name;
        };
    }
}
