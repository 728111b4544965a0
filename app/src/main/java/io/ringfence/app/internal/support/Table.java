package io.ringfence.app.internal.support;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Rows of text under headings, at most 100 columns wide. */
public final class Table {
    public static final int WIDTH_MAX = 100;
    private static final int SHORTEST = 6;

    /** C0 and C1 controls, line separators, and bidirectional overrides. */
    private static final Pattern CONTROLS =
            Pattern.compile("[\\p{Cc}\\u2028-\\u202E\\u2066-\\u2069]");

    /** Numbers are right-aligned and never truncated. Details are truncated before text. */
    private enum Kind {
        TEXT,
        DETAIL,
        NUMBER
    }

    public record Column(String heading, Kind kind) {}

    private final List<Column> columns;
    private final List<String[]> rows = new ArrayList<>();

    public Table(Column... columns) {
        this.columns = List.of(columns);
        rows.add(this.columns.stream().map(Column::heading).toArray(String[]::new));
    }

    public static Column text(String heading) {
        return new Column(heading, Kind.TEXT);
    }

    /** A text column that is truncated first. */
    public static Column detail(String heading) {
        return new Column(heading, Kind.DETAIL);
    }

    public static Column number(String heading) {
        return new Column(heading, Kind.NUMBER);
    }

    public void row(Object... cells) {
        rows.add(Arrays.stream(cells).map(Table::plain).toArray(String[]::new));
    }

    /** Replaces control characters with question marks, because keys may contain any Unicode. */
    public static String plain(Object cell) {
        return CONTROLS.matcher(String.valueOf(cell)).replaceAll("?");
    }

    public List<String> lines() {
        int[] widths = IntStream.range(0, columns.size()).map(this::widest).toArray();
        int gap = Arrays.stream(widths).sum() + 2 * (widths.length - 1) <= WIDTH_MAX ? 2 : 1;
        int sumMax = WIDTH_MAX - gap * (widths.length - 1);
        narrow(Kind.DETAIL, widths, sumMax);
        narrow(Kind.TEXT, widths, sumMax);
        return rows.stream().map(row -> line(row, widths, " ".repeat(gap))).toList();
    }

    private int widest(int column) {
        return rows.stream().mapToInt(row -> row[column].length()).max().orElseThrow();
    }

    /** Narrows the widest columns of that kind, one character at a time, until all fit. */
    private void narrow(Kind kind, int[] widths, int sumMax) {
        while (Arrays.stream(widths).sum() > sumMax) {
            OptionalInt widest =
                    IntStream.range(0, widths.length)
                            .filter(i -> columns.get(i).kind() == kind && widths[i] > SHORTEST)
                            .reduce((i, j) -> widths[j] > widths[i] ? j : i);
            if (widest.isEmpty()) return;
            widths[widest.getAsInt()]--;
        }
    }

    private String line(String[] row, int[] widths, String gap) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < row.length; i++) {
            String cell =
                    row[i].length() <= widths[i]
                            ? row[i]
                            : row[i].substring(0, widths[i] - 1) + "…";
            String pad = " ".repeat(widths[i] - cell.length());
            line.append(i == 0 ? "" : gap)
                    .append(columns.get(i).kind() == Kind.NUMBER ? pad + cell : cell + pad);
        }
        return line.toString().stripTrailing();
    }
}
