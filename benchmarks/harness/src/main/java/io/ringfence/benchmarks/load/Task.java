package io.ringfence.benchmarks.load;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The parameters of one run of one system, as passed to its process.
 *
 * @param peer the system's {@link Peer} class
 * @param outstanding the numbers of requests in flight, with one period for each
 * @param interleaved whether the process waits for a line of input before each period
 * @param warmUpSeconds the shortest duration of the load before the first period
 * @param warmUpSecondsMax the duration after which that load no longer waits for the compilers
 * @param valueBytes the sizes, each of which has {@code keys} keys of its own
 * @param directory for the servers' data
 */
public record Task(
        String peer,
        Figure figure,
        List<Integer> outstanding,
        boolean interleaved,
        int warmUpSeconds,
        int warmUpSecondsMax,
        int seconds,
        int keys,
        List<Integer> valueBytes,
        int servers,
        Path directory) {
    /** The default size of the state. */
    public static final int USUAL_KEYS = 10_000;

    public static final int USUAL_VALUE_BYTES = 100;

    private static final int WORDS = 11;

    /** The command line arguments of the process. */
    public List<String> words() {
        return List.of(
                peer,
                figure.name(),
                joined(outstanding),
                String.valueOf(interleaved),
                String.valueOf(warmUpSeconds),
                String.valueOf(warmUpSecondsMax),
                String.valueOf(seconds),
                String.valueOf(keys),
                joined(valueBytes),
                String.valueOf(servers),
                directory.toString());
    }

    private static String joined(List<Integer> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static List<Integer> numbers(String joined) {
        return Arrays.stream(joined.split(",")).map(Integer::valueOf).toList();
    }

    /** The prefix of the result names. It includes the state size, unless that is the default. */
    String about(int bytes) {
        String size = "%,d keys of %,d bytes".formatted(keys, bytes);
        if (figure == Figure.SIZES || servers == 1) return "one node with " + size + ": ";
        return keys == USUAL_KEYS && bytes == USUAL_VALUE_BYTES ? "" : size + ": ";
    }

    /** The prefix of the results of one load. */
    String about(int bytes, int requests) {
        return about(bytes)
                + (figure == Figure.READS ? "reads, " : "writes, ")
                + requests
                + " outstanding";
    }

    static Task of(String... words) {
        if (words.length != WORDS) {
            throw new IllegalArgumentException("no task: " + String.join(" ", words));
        }
        return new Task(
                words[0],
                Figure.valueOf(words[1]),
                numbers(words[2]),
                Boolean.parseBoolean(words[3]),
                Integer.parseInt(words[4]),
                Integer.parseInt(words[5]),
                Integer.parseInt(words[6]),
                Integer.parseInt(words[7]),
                numbers(words[8]),
                Integer.parseInt(words[9]),
                Path.of(words[10]));
    }
}
