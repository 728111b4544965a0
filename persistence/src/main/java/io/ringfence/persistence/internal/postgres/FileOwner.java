package io.ringfence.persistence.internal.postgres;

import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The numeric user and group ids of a file's owner. */
public record FileOwner(int user, int group) {
    private static final String USER = "unix:uid";
    private static final String GROUP = "unix:gid";

    public static FileOwner of(Path file) {
        try {
            return new FileOwner(
                    (Integer) Files.getAttribute(file, USER),
                    (Integer) Files.getAttribute(file, GROUP));
        } catch (IOException e) {
            throw new StartupException(file + " has no readable owner: " + e, e);
        }
    }

    /**
     * When running as root, gives the file to the owner of its directory, who could not use it
     * otherwise. Other users cannot change owners.
     */
    public static void inherit(Path file) throws IOException {
        if (Privileges.isRoot()) of(file.toAbsolutePath().getParent()).chown(file);
    }

    /** Changes the owner of a file or directory tree to this user and group. */
    public void chownRecursively(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : (Iterable<Path>) files::iterator) chown(file);
        }
    }

    private void chown(Path file) throws IOException {
        if (Files.getAttribute(file, USER, LinkOption.NOFOLLOW_LINKS).equals(user)) return;
        Files.setAttribute(file, USER, user, LinkOption.NOFOLLOW_LINKS);
        Files.setAttribute(file, GROUP, group, LinkOption.NOFOLLOW_LINKS);
    }
}
