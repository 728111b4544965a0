package io.ringfence.persistence.internal.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The running PostgreSQL processes of one data directory, found by their command lines.
 *
 * <p>Neither {@code postmaster.pid} nor a port is reliable: after a power loss the pid may have
 * been reused, and a killed postmaster can leave children behind. The children show the server's
 * {@code cluster_name} in their titles.
 *
 * @param postmaster the server's main process, if it is running
 * @param children its backends and workers, which may briefly outlive it
 * @param starters the {@code pg_ctl start} commands of an earlier process that are still running
 */
public record ServerProcesses(OptionalLong postmaster, List<Long> children, List<Long> starters) {

    static ServerProcesses of(Path directory, String clusterName) {
        List<OsProcess> all = OsProcess.all();
        List<OsProcess> servers =
                all.stream()
                        .filter(process -> process.runs("postgres", directory))
                        .filter(process -> !worksElsewhere(process, directory))
                        .toList();
        // A child that has just been forked still looks like its parent.
        OptionalLong postmaster =
                servers.stream()
                        .filter(one -> servers.stream().noneMatch(p -> one.isChildOf(p.pid())))
                        .mapToLong(OsProcess::pid)
                        .findFirst();
        String title = "postgres: " + clusterName + ":";
        Stream<OsProcess> titled =
                all.stream()
                        .filter(process -> !process.words().isEmpty())
                        .filter(process -> process.words().get(0).startsWith(title))
                        .filter(process -> !worksElsewhere(process, directory));
        return new ServerProcesses(
                postmaster,
                Stream.concat(titled, servers.stream())
                        .map(OsProcess::pid)
                        .filter(pid -> postmaster.isEmpty() || pid != postmaster.getAsLong())
                        .toList(),
                all.stream()
                        .filter(process -> starts(process, directory))
                        .map(OsProcess::pid)
                        .toList());
    }

    /**
     * {@code pg_ctl} runs until the server is ready, even if its parent is dead. Earlier releases
     * passed the directory with {@code -D}.
     */
    private static boolean starts(OsProcess process, Path directory) {
        boolean ours = process.runs("pg_ctl", "-e", directory) || process.runs("pg_ctl", directory);
        return ours && process.words().contains("start");
    }

    /**
     * Whether the process belongs to another directory with the same path, such as one in a
     * container or one that was deleted. A started server's working directory is its data
     * directory. If that is not readable, the command line alone decides.
     */
    private static boolean worksElsewhere(OsProcess process, Path directory) {
        return process.workingDirectory()
                .filter(workingDirectory -> isOtherData(workingDirectory, directory))
                .isPresent();
    }

    private static boolean isOtherData(Path workingDirectory, Path directory) {
        try {
            if (Files.readSymbolicLink(workingDirectory).toString().endsWith(" (deleted)")) {
                return true;
            }
            if (Files.exists(directory) && Files.isSameFile(workingDirectory, directory)) {
                return false;
            }
            return Files.exists(workingDirectory.resolve("PG_VERSION"));
        } catch (IOException e) {
            return false;
        }
    }

    public boolean none() {
        return postmaster.isEmpty() && children.isEmpty() && starters.isEmpty();
    }

    public List<Long> all() {
        return Stream.of(starters.stream(), postmaster.stream().boxed(), children.stream())
                .flatMap(pids -> pids)
                .toList();
    }
}
