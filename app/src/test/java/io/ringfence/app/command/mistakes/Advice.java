package io.ringfence.app.command.mistakes;

import io.ringfence.app.command.mistakes.Scenario.Layout;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** What a refusal tells the operator to do. */
record Advice(String text) {
    /** The printed {@code empty-replica} command, which still needs a node's options. */
    Optional<Line> emptyReplica() {
        return find("ringfence empty-replica --group (\\S+) .*?--data-dir \\S+( --all-partitions)?")
                .map(
                        found -> {
                            Line line = Line.of("empty-replica --group %s --yes", found.group(1));
                            return found.group(2) == null ? line : line.with("--all-partitions");
                        });
    }

    /** The one of these nodes that this command names. */
    Optional<Node> nodeToEmpty(List<Node> nodes) {
        return find("ringfence empty-replica .*?--replica (\\w+)")
                .flatMap(id -> nodes.stream().filter(n -> n.id.equals(id.group(1))).findFirst());
    }

    /** The settings to start with, instead of those. */
    Optional<Layout> layout(Layout own) {
        return find("withPartitions\\((\\d+)\\)")
                .map(count -> new Layout(own.nodes(), Integer.parseInt(count.group(1))))
                .or(
                        () ->
                                find("Start it with the voters (\\w+(,\\w+)*)")
                                        .map(ids -> List.of(ids.group(1).split(",")))
                                        .map(ids -> new Layout(ids, own.partitions())));
    }

    boolean wantsNewDirectory() {
        return find("new (data )?directory|directory of its own").isPresent();
    }

    boolean wantsNewDatabase() {
        return find("(new|empty) database").isPresent();
    }

    boolean isForAllNodes() {
        return find("(?i)stop (all|the) nodes").isPresent();
    }

    boolean names(String group) {
        return find("\\b" + group + "\\b").isPresent();
    }

    private Optional<MatchResult> find(String regex) {
        return Pattern.compile(regex).matcher(text).results().findFirst();
    }
}
