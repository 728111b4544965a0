package io.ringfence.sample;

import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Outcome;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterReply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * An application that keeps incrementing many counters, each a group of its own. For each line of
 * input it prints every counter's leader, its completed writes, and the longest gap between writes
 * since the previous line.
 */
public final class ManyGroups {
    private static final Duration WITHIN = Duration.ofSeconds(60);

    private ManyGroups() {}

    /**
     * @param arguments the data directory, the number of groups, and the pause after each write in
     *     milliseconds
     */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        int count = Integer.parseInt(arguments[1]);
        List<Group<?, CounterCommand, CounterReply>> groups = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            groups.add(
                    Group.of("g%02d".formatted(i), AtomicCounter.machine())
                            .withVoters("r1", "r2", "r3"));
        }
        var setup = ReplicaSetup.of(groups.get(0), Path.of(arguments[0]));
        for (var group : groups.subList(1, count)) setup = setup.withGroup(group);
        try (var host = setup.start()) {
            List<Writes> writes =
                    groups.stream()
                            .map(host::group)
                            .map(group -> new Writes(group, Long.parseLong(arguments[2])))
                            .toList();
            writes.forEach(Writes::next);
            answer(groups, writes);
        }
    }

    private static void answer(
            List<Group<?, CounterCommand, CounterReply>> groups, List<Writes> writes)
            throws IOException {
        BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            List<CompletableFuture<String>> leaders = writes.stream().map(Writes::leader).toList();
            List<String> said = new ArrayList<>();
            for (int i = 0; i < writes.size(); i++) {
                String leader = leaders.get(i).join();
                said.add(groups.get(i).name() + "=" + leader + ":" + writes.get(i).describe());
            }
            System.out.println(line + " " + String.join(" ", said));
        }
    }

    /** The sequential writes to one counter. */
    private static final class Writes {
        private final HostedGroup<CounterCommand, CounterReply> group;
        private final long pauseMillis;
        private long done;
        private long doneAtNanos = System.nanoTime();
        private long longestNanos;

        Writes(HostedGroup<CounterCommand, CounterReply> group, long pauseMillis) {
            this.group = group;
            this.pauseMillis = pauseMillis;
        }

        void next() {
            group.submit(new CounterCommand.Add(1), WITHIN).thenAccept(this::settled);
        }

        private void settled(Outcome<CounterReply> outcome) {
            if (outcome instanceof Outcome.Done) count();
            CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS)
                    .execute(this::next);
        }

        private synchronized void count() {
            done++;
            longestNanos = Math.max(longestNanos, System.nanoTime() - doneAtNanos);
            doneAtNanos = System.nanoTime();
        }

        /**
         * No leader if the status takes more than a second, so that the report does not time out.
         */
        CompletableFuture<String> leader() {
            return group.handle()
                    .toCompletableFuture()
                    .thenCompose(GroupHandle::status)
                    .thenApply(status -> status.leader().orElse("-"))
                    .completeOnTimeout("-", 1, TimeUnit.SECONDS);
        }

        /** The writes that were done, and the longest gap in milliseconds. */
        synchronized String describe() {
            long gapNanos = Math.max(longestNanos, System.nanoTime() - doneAtNanos);
            longestNanos = 0;
            return done + ":" + TimeUnit.NANOSECONDS.toMillis(gapNanos);
        }
    }
}
