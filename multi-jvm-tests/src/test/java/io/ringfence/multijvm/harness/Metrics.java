package io.ringfence.multijvm.harness;

import java.util.List;
import java.util.stream.Stream;

/** What a node exports, in Prometheus's text format. */
public record Metrics(String text) {
    /** The value of the only series with that name and those labels. */
    public double value(String name, String... labels) {
        List<String> found =
                text.lines()
                        .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                        .filter(line -> Stream.of(labels).allMatch(line::contains))
                        .toList();
        if (found.size() != 1) throw new AssertionError(name + " is " + found + "\n" + text);
        return Double.parseDouble(found.get(0).substring(found.get(0).lastIndexOf(' ') + 1));
    }
}
