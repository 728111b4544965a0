package io.ringfence.benchmarks.ringfence;

import io.ringfence.Group;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Outcome;
import io.ringfence.benchmarks.load.ClosedLoop;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * One of the three nodes of {@link ManyGroups}. For each number on its input, it writes to random
 * groups for that many seconds, and prints a line with its writes a second, their p99 in
 * milliseconds, the number of failed writes, and the writes of each second.
 */
public final class GroupsHost {
    static final String RESULT = "measured ";

    private static final int OUTSTANDING = 192;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private GroupsHost() {}

    /**
     * Takes the replica's id, its directory, its address, the seed nodes, and the number of groups.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var groups =
                IntStream.range(0, Integer.parseInt(arguments[4]))
                        .mapToObj(
                                i -> Group.of("g" + i, new EventMap()).withVoters("r0", "r1", "r2"))
                        .toList();
        var setup = ReplicaSetup.of(groups.get(0), Path.of(arguments[1]));
        for (var each : groups.subList(1, groups.size())) setup = setup.withGroup(each);
        try (var host =
                setup.withNode(arguments[0], arguments[2])
                        .withSeeds(arguments[3].split(","))
                        .start()) {
            var hosted = groups.stream().map(host::group).toList();
            hosted.forEach(
                    group ->
                            group.query(new EventMap.Get(""), Duration.ofMinutes(5))
                                    .toCompletableFuture()
                                    .join()
                                    .orElseThrow());
            BufferedReader input =
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(RESULT + load(hosted, Integer.parseInt(line)));
            }
        }
    }

    private static String load(
            List<HostedGroup<EventMap.Command, EventMap.Reply>> groups, int seconds)
            throws InterruptedException {
        LongAdder writes = new LongAdder();
        ClosedLoop loop =
                ClosedLoop.start(
                        () -> {
                            writes.increment();
                            return write(groups);
                        },
                        OUTSTANDING);
        TimeUnit.SECONDS.sleep(1);
        loop.reset();
        writes.reset();
        StringBuilder each = new StringBuilder();
        long startNanos = System.nanoTime();
        for (int second = 1; second <= seconds; second++) {
            TimeUnit.NANOSECONDS.sleep(
                    startNanos + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
            each.append(' ').append(writes.sumThenReset());
        }
        ClosedLoop.Measured measured = loop.measured();
        loop.stop();
        return measured.perSecond() + " " + measured.p99Millis() + " " + measured.failed() + each;
    }

    private static CompletableFuture<?> write(
            List<HostedGroup<EventMap.Command, EventMap.Reply>> groups) {
        int key = ThreadLocalRandom.current().nextInt(10_000);
        return groups.get(key % groups.size())
                .submit(new EventMap.Put("k" + key, "v"), TIMEOUT)
                .toCompletableFuture()
                .thenApply(Outcome::orElseThrow);
    }
}
