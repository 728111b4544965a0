package io.ringfence.benchmarks;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.Set;

/**
 * A Markdown table with a row for each measurement and a column for each system. A cell shows the
 * median of its runs and, in brackets, the ratio of the first column to it.
 */
final class ResultTable {
    private static final double WHOLE = 100;
    private static final double TENTHS = 10;

    private final List<Result> results;
    private final Set<String> systems = new LinkedHashSet<>();
    private final Set<String> names = new LinkedHashSet<>();

    /** {@code titles} orders the columns. Empty ones are omitted, and unlisted ones come last. */
    ResultTable(List<Result> results, List<String> titles) {
        this.results = results;
        Set<String> found = new LinkedHashSet<>(results.stream().map(Result::system).toList());
        systems.addAll(titles);
        systems.retainAll(found);
        systems.addAll(found);
        results.forEach(result -> names.add(result.name()));
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("| | " + String.join(" | ", systems) + " |");
        lines.add("|---|" + "---:|".repeat(systems.size()));
        for (String name : names) lines.add(row(name));
        return lines;
    }

    private String row(String name) {
        StringBuilder row = new StringBuilder("| " + name + " |");
        OptionalDouble first = OptionalDouble.empty();
        for (String system : systems) {
            OptionalDouble median = median(name, system);
            row.append(median.isEmpty() ? " |" : " " + cell(median.getAsDouble(), first) + " |");
            if (first.isEmpty()) first = median;
        }
        return row.toString();
    }

    private OptionalDouble median(String name, String system) {
        double[] values =
                results.stream()
                        .filter(one -> one.name().equals(name) && one.system().equals(system))
                        .mapToDouble(Result::value)
                        .sorted()
                        .toArray();
        if (values.length == 0) return OptionalDouble.empty();
        int middle = values.length / 2;
        return OptionalDouble.of(
                values.length % 2 == 1
                        ? values[middle]
                        : (values[middle - 1] + values[middle]) / 2);
    }

    private static String cell(double value, OptionalDouble first) {
        if (first.isEmpty() || value == 0) return number(value);
        return number(value) + " (" + ratio(first.getAsDouble() / value) + ")";
    }

    private static String ratio(double ratio) {
        return String.format(Locale.ROOT, ratio >= TENTHS ? "%.0f" : "%.2f", ratio);
    }

    /** Formats the value with at least three digits. */
    private static String number(double value) {
        String format = value >= WHOLE ? "%,.0f" : value >= TENTHS ? "%.1f" : "%.2f";
        return String.format(Locale.ROOT, format, value);
    }
}
