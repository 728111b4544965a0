package io.ringfence.persistence.internal.postgres;

import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Starts PostgreSQL's programs, which refuse to run as root.
 *
 * <p>An ordinary user starts them directly. Root starts them as the owner of the directory. If root
 * owns the directory, they get their own user namespace, in which they run as {@code nobody} while
 * their files still belong to root. Where namespaces are forbidden, as in most containers, root
 * starts them as {@code nobody}, who then owns the database files. {@code initdb} needs a user
 * name, so a user id without one also gets a namespace.
 *
 * @param owner the owner of the database files; empty if that is the current user
 * @param prefix the command prefix that switches the user
 */
public record Privileges(Optional<FileOwner> owner, List<String> prefix) {
    private static final List<String> NAMESPACE = List.of("unshare", "-U");

    static final Privileges ORDINARY = new Privileges(Optional.empty(), List.of());
    static final Privileges NAMELESS = new Privileges(Optional.empty(), NAMESPACE);
    static final Privileges OWN_NAMESPACE =
            new Privileges(Optional.of(new FileOwner(0, 0)), NAMESPACE);
    static final Privileges NOBODY = as(new FileOwner(65534, 65534));

    private static final Duration PROBE_LIMIT = Duration.ofSeconds(10);

    private static Privileges as(FileOwner user) {
        return new Privileges(
                Optional.of(user),
                List.of(
                        "setpriv",
                        "--reuid=" + user.user(),
                        "--regid=" + user.group(),
                        "--clear-groups"));
    }

    private Privileges andNameless() {
        return new Privileges(owner, Stream.of(prefix, NAMESPACE).flatMap(List::stream).toList());
    }

    /**
     * Detects what this process and this machine need.
     *
     * @param database the server's directory, which need not exist yet
     */
    public static Privileges detect(Path database) throws InterruptedException {
        boolean exists = Files.exists(database);
        FileOwner user = FileOwner.of(exists ? database : database.toAbsolutePath().getParent());
        if (!isRoot()) {
            if (exists) requireOurs(database, user);
            return isNameless() ? nameless() : ORDINARY;
        }
        List<Privileges> ways = new ArrayList<>();
        if (user.user() != 0) ways.addAll(List.of(as(user), as(user).andNameless()));
        ways.addAll(List.of(OWN_NAMESPACE, NOBODY));
        for (Privileges way : ways) {
            // initdb needs a user name, so an id without one cannot create the database.
            if (way.runs("id", exists ? "-u" : "-un") && !way.runsAs("0")) return way;
        }
        throw new StartupException(
                "PostgreSQL refuses to run as root, and neither 'unshare -U' nor 'setpriv' works"
                        + " here: start the node as an ordinary user, or give it a database with"
                        + " --jdbc-url");
    }

    /** PostgreSQL also checks the owner, but its message is less helpful. */
    private static void requireOurs(Path directory, FileOwner user) {
        Optional<Integer> ours = userId();
        if (ours.isEmpty() || ours.get() == user.user()) return;
        throw new StartupException(
                ("%s belongs to the user with the id %d, and this process runs as %s: run it as"
                     + " that user or as root, or change the owner with 'chown -R %s %s'")
                        .formatted(directory, user.user(), user(), user(), directory));
    }

    private static Privileges nameless() throws InterruptedException {
        if (NAMELESS.runs("id", "-un")) return NAMELESS;
        throw new StartupException(
                "the user id "
                        + user()
                        + " has no name, which PostgreSQL asks for, and 'unshare -U' does not work"
                        + " here: add a line for it to /etc/passwd, start the node as another user,"
                        + " or give it a database with --jdbc-url");
    }

    /** Java reports the name of a user without one as "?". */
    private static boolean isNameless() {
        return System.getProperty("user.name").equals("?");
    }

    static boolean isRoot() {
        return userId().map(id -> id == 0).orElse(System.getProperty("user.name").equals("root"));
    }

    /** The name of the user, or the id of one without a name. */
    static String user() {
        String name = System.getProperty("user.name");
        return isNameless() ? userId().map(id -> Integer.toString(id)).orElse("nobody") : name;
    }

    /** Empty without {@code /proc}. */
    private static Optional<Integer> userId() {
        Path self = Path.of("/proc/self");
        try {
            return Files.exists(self)
                    ? Optional.of((Integer) Files.getAttribute(self, "unix:uid"))
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean runsAs(String userId) throws InterruptedException {
        return run("id", "-u").output().equals(userId);
    }

    private boolean runs(String... commandLine) throws InterruptedException {
        return run(commandLine).succeeded();
    }

    private Command run(String... commandLine) throws InterruptedException {
        try {
            return Command.run(command(List.of(commandLine)), Path.of("/"), PROBE_LIMIT);
        } catch (UncheckedIOException e) {
            return new Command(-1, e.getMessage());
        }
    }

    /** Prepends the prefix that switches the user. */
    List<String> command(List<String> commandLine) {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(commandLine);
        return command;
    }

    /** Makes the user who runs PostgreSQL the owner of a file or a whole directory. */
    void own(Path root) throws IOException {
        if (owner.isPresent()) owner.get().chownRecursively(root);
    }
}
