package io.ringfence.benchmarks;

/**
 * One value of one run.
 *
 * @param name the name and unit of the measurement
 * @param system the title of the system's column
 */
record Result(String name, String system, double value) {
    private static final int FIELDS = 3;

    /** Formats the result as a line of the results file. */
    String line() {
        return String.join("\t", name, system, String.valueOf(value));
    }

    /** Parses a {@link #line}, or throws {@link IllegalArgumentException}. */
    static Result of(String line) {
        String[] fields = line.split("\t");
        if (fields.length != FIELDS) throw new IllegalArgumentException("no result: " + line);
        return new Result(fields[0], fields[1], Double.parseDouble(fields[2]));
    }
}
