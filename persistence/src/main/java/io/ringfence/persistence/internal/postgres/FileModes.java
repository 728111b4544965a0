package io.ringfence.persistence.internal.postgres;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Takes back the permissions that Kubernetes adds to each file of a volume for a pod's {@code
 * fsGroup}: read and write for the group, and on directories also search and setgid.
 *
 * <p>The root of a tree is repaired last. So a start finds an interrupted repair, and looks at
 * nothing but the root of a tree that is in order. No symbolic link is followed, not even the root.
 */
final class FileModes {
    /** PostgreSQL accepts a data directory with the mode 0700 or 0750. */
    private static final Set<PosixFilePermission> REFUSED_BY_POSTGRES = mode("----w-rwx");

    private static final Set<PosixFilePermission> OF_OTHER_USERS = mode("---rwxrwx");
    private static final Set<PosixFilePermission> WRITE_BY_OTHER_USERS = mode("----w--w-");

    private FileModes() {}

    private static Set<PosixFilePermission> mode(String text) {
        return Set.copyOf(PosixFilePermissions.fromString(text));
    }

    /** Makes a data directory private if PostgreSQL would refuse it, and returns whether it did. */
    static boolean repairData(Path directory) throws IOException {
        return repair(directory, REFUSED_BY_POSTGRES, OF_OTHER_USERS);
    }

    static void repairSecret(Path file) throws IOException {
        repair(file, OF_OTHER_USERS, OF_OTHER_USERS);
    }

    /** Other users may run the programs, but must not replace them. */
    static void repairPrograms(Path directory) throws IOException {
        repair(directory, WRITE_BY_OTHER_USERS, WRITE_BY_OTHER_USERS);
    }

    private static boolean repair(
            Path root, Set<PosixFilePermission> wrong, Set<PosixFilePermission> removed)
            throws IOException {
        if (!Files.exists(root, NOFOLLOW_LINKS)) return false;
        PosixFileAttributes found = view(root).readAttributes();
        if (found.isSymbolicLink() || Collections.disjoint(found.permissions(), wrong)) {
            return false;
        }
        Files.walkFileTree(root, new Repair(found.owner(), removed));
        return true;
    }

    private static PosixFileAttributeView view(Path file) {
        return Files.getFileAttributeView(file, PosixFileAttributeView.class, NOFOLLOW_LINKS);
    }

    /** Skips what belongs to another user, such as {@code lost+found}. */
    private static final class Repair extends SimpleFileVisitor<Path> {
        private final UserPrincipal owner;
        private final Set<PosixFilePermission> removed;

        Repair(UserPrincipal owner, Set<PosixFilePermission> removed) {
            this.owner = owner;
            this.removed = removed;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
            return attributes.isRegularFile() ? restrict(file) : FileVisitResult.CONTINUE;
        }

        /** A running server removes files, and an unreadable directory is not one of its own. */
        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) {
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, IOException failure)
                throws IOException {
            if (failure != null) throw failure;
            return restrict(directory);
        }

        /** Setting the permissions also clears the setgid bit. */
        private FileVisitResult restrict(Path file) throws IOException {
            try {
                PosixFileAttributes found = view(file).readAttributes();
                Set<PosixFilePermission> mode = new HashSet<>(found.permissions());
                if (found.owner().equals(owner) && mode.removeAll(removed)) {
                    view(file).setPermissions(mode);
                }
            } catch (NoSuchFileException e) {
                // A running server has just removed the file.
            }
            return FileVisitResult.CONTINUE;
        }
    }
}
