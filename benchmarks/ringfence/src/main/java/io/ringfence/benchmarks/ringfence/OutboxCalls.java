package io.ringfence.benchmarks.ringfence;

import io.ringfence.Group;
import io.ringfence.HostedGroup;
import io.ringfence.Registration;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.internal.Internals;
import io.ringfence.benchmarks.load.Directories;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.Outbox;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * How fast a group of three, in one JVM, empties an outbox whose receiver takes 50 ms, with 1 and
 * with 32 calls at a time.
 */
public final class OutboxCalls implements EventSourced<Integer, Integer, Integer, String> {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int CALL_MILLIS = 50;
    private static final int EVENTS_PER_CALLER = 100;
    private static final int ROUNDS = 4;

    @Override
    public Integer empty() {
        return 0;
    }

    @Override
    public Decision<Integer, String> decide(Integer state, Context context, Integer events) {
        return Decision.publish("calls")
                .persistAll(IntStream.range(0, events).boxed().toList(), "");
    }

    @Override
    public Integer apply(Integer state, Integer event) {
        return state + 1;
    }

    public static void main(String[] arguments) throws Exception {
        Path root = Files.createTempDirectory("ringfence-outbox");
        OutboxCalls machine = new OutboxCalls();
        var group = Group.of("calls", machine).withVoters("r0", "r1", "r2");
        List<ReplicaHost<Integer, String>> hosts = new ArrayList<>();
        try {
            String seed = freeAddress();
            for (String id : List.of("r0", "r1", "r2")) {
                hosts.add(
                        ReplicaSetup.of(group, root.resolve(id))
                                .withNode(id, hosts.isEmpty() ? seed : freeAddress())
                                .withSeeds(seed)
                                .start());
            }
            var groups = hosts.stream().map(host -> host.group(group)).toList();
            for (int round = 1; round <= ROUNDS; round++) {
                double one = machine.eventsPerSecond(groups, 1);
                double many = machine.eventsPerSecond(groups, 32);
                System.out.printf(
                        Locale.ROOT,
                        "round %d: %.1f events a second with 1 call, %.1f with 32, ratio %.1f%n",
                        round,
                        one,
                        many,
                        many / one);
            }
        } finally {
            hosts.forEach(ReplicaHost::close);
            Directories.delete(root);
        }
    }

    static String freeAddress() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + free.getLocalPort();
        }
    }

    /**
     * The time ends when the last acknowledgement is committed. One call at a time is the default
     * policy.
     */
    private double eventsPerSecond(List<HostedGroup<Integer, String>> groups, int calls)
            throws InterruptedException {
        int events = calls * EVENTS_PER_CALLER;
        groups.get(0).submit(events, TIMEOUT).toCompletableFuture().join().orElseThrow();
        DeliveryPolicy<? super Integer> policy =
                calls == 1
                        ? DeliveryPolicy.DEFAULT
                        : DeliveryPolicy.DEFAULT.withConcurrency(calls, (Integer event) -> event);
        Outbox<Integer, Integer> receiver =
                Outbox.each(
                        "calls",
                        policy,
                        next -> {
                            Thread.sleep(CALL_MILLIS);
                            return Optional.empty();
                        });
        long start = System.nanoTime();
        List<Registration> handlers =
                groups.stream().map(each -> each.deliver(this, receiver)).toList();
        while (hasEvents(groups.get(0))) Thread.sleep(CALL_MILLIS);
        double seconds = (System.nanoTime() - start) / 1e9;
        handlers.forEach(Registration::close);
        return events / seconds;
    }

    private static boolean hasEvents(HostedGroup<?, ?> group) {
        return Internals.of(group)
                .current()
                .orElseThrow()
                .outboxes(TIMEOUT)
                .toCompletableFuture()
                .join()
                .orElseThrow()
                .stream()
                .anyMatch(outbox -> outbox.events() > 0);
    }
}
