package io.ringfence.internal.node.partition;

import akka.cluster.UniqueAddress;
import io.ringfence.api.internal.client.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides which reports come from a process that still runs. Thread-safe. */
final class LiveProcesses {
    /** Akka has found a dead process unreachable by then. */
    private static final Duration DOUBT = Duration.ofSeconds(30);

    private record Exit(Optional<Reports.Signed> lastReport, Deadline doubted) {}

    private final Map<UniqueAddress, Exit> exits = new HashMap<>();
    private Map<UniqueAddress, String> up = Map.of();

    /**
     * @param nowUp the reachable members, with the names of their nodes
     * @param gone the members whose address refuses connections. Such a member looks reachable
     *     again as soon as the next process listens there
     */
    synchronized void update(
            Map<UniqueAddress, String> nowUp,
            Map<UniqueAddress, String> gone,
            Map<String, Reports.Signed> reports) {
        up = Map.copyOf(nowUp);
        exits.values().removeIf(exit -> exit.doubted().isOver());
        gone.forEach(
                (process, node) ->
                        exits.put(
                                process,
                                new Exit(
                                        Optional.ofNullable(reports.get(node)),
                                        Deadline.after(DOUBT))));
    }

    /** The nodes whose last report is from a process that has ended, or is unreachable. */
    synchronized Set<String> outdated(Map<String, Reports.Signed> reports) {
        return reports.keySet().stream()
                .filter(node -> !isLive(node, reports.get(node)))
                .collect(Collectors.toSet());
    }

    /** Of two members with one name, either may be dead. A further report disproves an exit. */
    private boolean isLive(String node, Reports.Signed report) {
        Exit exit = exits.get(report.process());
        return up.containsKey(report.process())
                && up.values().stream().filter(node::equals).count() == 1
                && (exit == null || !exit.lastReport().equals(Optional.of(report)));
    }
}
