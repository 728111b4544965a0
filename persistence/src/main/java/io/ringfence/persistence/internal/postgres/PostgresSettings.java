package io.ringfence.persistence.internal.postgres;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The section {@code ringfence.embedded-postgres}, documented in {@code reference.conf}. */
public record PostgresSettings(
        Optional<Path> binariesDirectory,
        Optional<Path> templateDirectory,
        Duration startLimit,
        Duration stopLimit,
        Map<String, String> server,
        Set<Integer> foreignPorts) {
    private static final Pattern PORT = Pattern.compile(":(\\d{1,5})$");

    public static PostgresSettings of(Config config) {
        Config section = config.getConfig("ringfence.embedded-postgres");

        Map<String, String> server = new TreeMap<>();
        section.getObject("settings")
                .unwrapped()
                .forEach((name, value) -> server.put(name, String.valueOf(value)));
        return new PostgresSettings(
                path(section.getString("binaries-directory")),
                path(section.getString("template-directory")),
                section.getDuration("start-timeout"),
                section.getDuration("stop-timeout"),
                server,
                portsOfNodes(config));
    }

    private static Optional<Path> path(String name) {
        return name.isEmpty() ? Optional.empty() : Optional.of(Path.of(name));
    }

    /**
     * The ports of this node and of the seeds, which may be on this machine too. The server must
     * not take one of them, because it keeps its port for ever.
     */
    private static Set<Integer> portsOfNodes(Config config) {
        Set<Integer> ports = new TreeSet<>();
        for (String own : List.of("canonical.port", "bind.port")) {
            String path = "akka.remote.artery." + own;
            if (config.hasPath(path)) portIn(":" + config.getString(path)).ifPresent(ports::add);
        }
        if (config.hasPath("akka.cluster.seed-nodes")) {
            for (String seed : config.getStringList("akka.cluster.seed-nodes")) {
                portIn(seed).ifPresent(ports::add);
            }
        }
        return Set.copyOf(ports);
    }

    private static Optional<Integer> portIn(String address) {
        Matcher port = PORT.matcher(address);
        return port.find() ? Optional.of(Integer.valueOf(port.group(1))) : Optional.empty();
    }
}
