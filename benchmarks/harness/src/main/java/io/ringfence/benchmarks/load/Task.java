package io.ringfence.benchmarks.load;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One run of one system, as it is handed to the process that does it.
 *
 * @param peer the class that knows the system
 * @param outstanding requests under way at once, one period for each
 * @param interleaved whether it waits for a line of input before each period
 * @param warmUpSeconds of load before the first of them
 * @param directory for the servers' data
 */
public record Task(
        String peer,
        Figure figure,
        List<Integer> outstanding,
        boolean interleaved,
        int warmUpSeconds,
        int seconds,
        int keys,
        int valueBytes,
        Path directory) {
    /** The default size of the state. */
    public static final int USUAL_KEYS = 10_000;

    public static final int USUAL_VALUE_BYTES = 100;

    private static final int WORDS = 9;

    /** What the process takes as its arguments. */
    public List<String> words() {
        return List.of(
                peer,
                figure.name(),
                outstanding.stream().map(String::valueOf).collect(Collectors.joining(",")),
                String.valueOf(interleaved),
                String.valueOf(warmUpSeconds),
                String.valueOf(seconds),
                String.valueOf(keys),
                String.valueOf(valueBytes),
                directory.toString());
    }

    /**
     * The prefix of the results' names. It names the size of the state, unless that is the usual
     * one.
     */
    String about() {
        String size = "%,d keys of %,d bytes".formatted(keys, valueBytes);
        if (figure == Figure.SIZES) return "one node with " + size + ": ";
        return keys == USUAL_KEYS && valueBytes == USUAL_VALUE_BYTES ? "" : size + ": ";
    }

    static Task of(String... words) {
        if (words.length != WORDS) {
            throw new IllegalArgumentException("no task: " + String.join(" ", words));
        }
        return new Task(
                words[0],
                Figure.valueOf(words[1]),
                Arrays.stream(words[2].split(",")).map(Integer::valueOf).toList(),
                Boolean.parseBoolean(words[3]),
                Integer.parseInt(words[4]),
                Integer.parseInt(words[5]),
                Integer.parseInt(words[6]),
                Integer.parseInt(words[7]),
                Path.of(words[8]));
    }
}
