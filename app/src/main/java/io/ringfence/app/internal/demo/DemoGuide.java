package io.ringfence.app.internal.demo;

import io.ringfence.app.internal.demo.NodeProbe.Leadership;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Explains where the group is, and what to try. */
final class DemoGuide {
    private static final int URL_DEFAULT_PORT = 8081;

    private final DemoSettings settings;
    private final List<DemoNode> nodes;
    private final String leader;

    DemoGuide(DemoSettings settings, List<DemoNode> nodes, Optional<Leadership> leadership) {
        this.settings = settings;
        this.nodes = nodes;
        this.leader = leadership.map(Leadership::replica).orElse("");
    }

    /** The guide for {@code --json}. */
    Map<String, ?> details() {
        List<Map<String, ?>> all = new ArrayList<>();
        for (DemoNode node : nodes) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("replica", node.replica());
            one.put("pid", node.pid());
            one.put("url", node.url().toString());
            one.put("log", node.log().toString());
            one.put("seed", node.seed());
            one.put("leads", leads(node));
            all.add(one);
        }
        return Map.of("nodes", all);
    }

    private boolean leads(DemoNode node) {
        return node.replica().equals(leader);
    }

    /** The guide as text. */
    String text() {
        StringBuilder words = new StringBuilder("\n");
        for (DemoNode node : nodes) {
            words.append(
                    "  %s  pid %-7d  %s  %s%s%n"
                            .formatted(
                                    node.replica(),
                                    node.pid(),
                                    node.url(),
                                    node.log(),
                                    leads(node) ? "  leader" : ""));
        }
        boolean plain = settings.httpPort() == URL_DEFAULT_PORT;
        String url = plain ? "" : " --url " + nodes.get(0).url();
        words.append(TO_TRY.formatted(nodes.get(0).url(), url));
        nodes.stream()
                .filter(this::leads)
                .forEach(node -> words.append("  kill -9 %d%n".formatted(node.pid())));
        nodes.stream()
                .filter(node -> !leader.isEmpty() && !leads(node))
                .findFirst()
                .ifPresent(node -> words.append(AFTER_KILL.formatted(node.url())));
        String seeds =
                nodes.stream()
                        .map(node -> '"' + node.seed() + '"')
                        .collect(Collectors.joining(", ", "[", "]"));
        words.append(SERVICE.formatted(seeds));
        words.append(
                "%nCtrl-C stops everything. The data stays in %s%n"
                        .formatted(settings.directory()));
        return words.toString();
    }

    private static final String TO_TRY =
            """

            Status page: %1$s/

            Try, in another terminal:

              ./ringfence put greeting hello%2$s
              ./ringfence get greeting%2$s
              ./ringfence watch%2$s
              ./ringfence status --watch%2$s
              ./ringfence bench write%2$s
            """;

    private static final String SERVICE =
            """

            A service of yours (docs/use/java-api.md) joins these nodes with

              akka.cluster.seed-nodes = %s
            """;

    private static final String AFTER_KILL =
            """
              ./ringfence put greeting again --url %s

            The kill stops the leader. Another node takes over in a higher epoch, and no
            acknowledged write is lost. The demo starts the killed node again.
            """;
}
