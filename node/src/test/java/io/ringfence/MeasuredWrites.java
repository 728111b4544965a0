package io.ringfence;

import io.ringfence.DecisionMeasurementTest.Put;
import io.ringfence.api.Outcome;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A program with an event-sourced map on three nodes, with the default JSON. Its arguments are a
 * directory and the number of keys. For each line of its input, a number of outstanding writes, it
 * writes for one turn and prints the writes per second.
 */
final class MeasuredWrites {
    static final String RESULT = "writes per second: ";

    private static final Duration WITHIN = Duration.ofMinutes(1);
    private static final int SECONDS_OF_A_TURN = 4;

    private MeasuredWrites() {}

    public static void main(String[] arguments) throws Exception {
        int keys = Integer.parseInt(arguments[1]);
        AtomicLong next = new AtomicLong();
        Function<GroupHandle<Put, Long>, CompletionStage<Outcome<Long>>> write =
                node -> {
                    String key = "key-" + next.getAndIncrement() % keys;
                    return node.submit(new Put(key, "v".repeat(100)), WITHIN);
                };
        BufferedReader input =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        var group = Group.of("events", new DecisionMeasurementTest.ByEvents());
        try (var nodes = MeasuredGroup.start(group, Path.of(arguments[0]))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                double sum = 0;
                for (int i = 0; i < SECONDS_OF_A_TURN; i++) {
                    sum += nodes.perSecond(Integer.parseInt(line), write);
                }
                System.out.println(RESULT + sum / SECONDS_OF_A_TURN);
            }
        }
    }
}
