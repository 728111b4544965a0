package io.ringfence;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A small in-memory file system for a node's data, which a test can fill. It needs Linux and the
 * permission to mount, which usually means root.
 */
public final class SmallDisk implements AutoCloseable {
    private static final Duration MOUNT = Duration.ofSeconds(20);
    private static final byte[] BLOCK = new byte[64 * 1024];

    private final Path root;

    private SmallDisk(Path root) {
        this.root = root;
    }

    /** Whether this user may mount one, found out by trying. */
    public static boolean isAllowed() {
        try {
            Path trial = Files.createTempDirectory("ringfence-small-disk");
            boolean mounted = run(mounting(trial, 1));
            if (mounted) run(List.of("umount", trial.toString()));
            Files.delete(trial);
            return mounted;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * @param root a directory that is empty or does not exist
     */
    public static SmallDisk at(Path root, int mebibytes) {
        try {
            Files.createDirectories(root);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (run(mounting(root, mebibytes))) return new SmallDisk(root);
        throw new IllegalStateException("cannot mount a file system at " + root);
    }

    private static List<String> mounting(Path at, int mebibytes) {
        return List.of(
                "mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", at.toString());
    }

    private Path filler() {
        return root.resolve("filler");
    }

    /** Uses up all free space. */
    public void fill() {
        leave(0);
    }

    /** Uses up all free space but that much. */
    public void leave(int mebibytes) {
        try (OutputStream out = Files.newOutputStream(filler())) {
            while (root.toFile().getUsableSpace() > (long) mebibytes << 20) out.write(BLOCK);
        } catch (IOException e) {
            // "No space left on device" is expected.
            if (root.toFile().getUsableSpace() > BLOCK.length) throw new UncheckedIOException(e);
        }
    }

    public void free() {
        try {
            Files.deleteIfExists(filler());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The memory is freed once the last process has closed its files. */
    @Override
    public void close() {
        if (!run(List.of("umount", "-l", root.toString()))) {
            throw new IllegalStateException("cannot unmount " + root);
        }
    }

    /** Returns whether the command succeeded. */
    private static boolean run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (process.waitFor(MOUNT.toSeconds(), TimeUnit.SECONDS)) {
                return process.exitValue() == 0;
            }
            process.destroyForcibly();
            throw new IllegalStateException("does not end: " + String.join(" ", command));
        } catch (IOException e) {
            // The command does not exist, so nothing can be mounted.
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
