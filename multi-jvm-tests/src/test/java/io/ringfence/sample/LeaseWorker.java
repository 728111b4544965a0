package io.ringfence.sample;

import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseHolder;
import io.ringfence.machines.LeaseReply;
import io.ringfence.protocol.EntryId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Competes for a lease until its process exits, and writes to the guarded resource while it holds
 * the lease. It does some work between checking the lease and writing, and cannot notice a pause
 * there.
 */
public final class LeaseWorker {
    private static final Duration TTL = Duration.ofMillis(1_500);
    private static final Duration WITHIN = Duration.ofSeconds(1);
    private static final Duration RENEWAL = Duration.ofMillis(400);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration WORK = Duration.ofMillis(25);

    private final String holder;
    private final LeaseHolder<LeaseReply> lease;

    private LeaseWorker(String name, String holder, List<Integer> nodes) {
        this.holder = holder;
        Acquire wanted = new Acquire(name, holder, TTL.toMillis());
        this.lease = LeaseHolder.of(new LeasesOverHttp(nodes)::submit, wanted);
    }

    /**
     * @param arguments the lease, the holder, the resource's port, the HTTP ports of the nodes
     */
    public static void main(String[] arguments) throws IOException {
        List<Integer> nodes = Arrays.stream(arguments).skip(3).map(Integer::valueOf).toList();
        LeaseWorker worker = new LeaseWorker(arguments[0], arguments[1], nodes);
        Thread keeper = new Thread(worker::keep, "keeps the lease");
        keeper.setDaemon(true);
        keeper.start();
        InetAddress here = InetAddress.getLoopbackAddress();
        try (Socket resource = new Socket(here, Integer.parseInt(arguments[2]))) {
            worker.work(resource);
        }
    }

    private void keep() {
        while (true) {
            boolean held = lease.token().isPresent();
            if (held) lease.renew(WITHIN).toCompletableFuture().join();
            else lease.acquire(WITHIN).toCompletableFuture().join();
            LockSupport.parkNanos((held ? RENEWAL : PAUSE).toNanos());
        }
    }

    private void work(Socket resource) throws IOException {
        PrintStream out = new PrintStream(resource.getOutputStream(), true, StandardCharsets.UTF_8);
        BufferedReader in =
                new BufferedReader(
                        new InputStreamReader(resource.getInputStream(), StandardCharsets.UTF_8));
        for (String answer = ""; answer != null; ) {
            Optional<EntryId> token = lease.token();
            LockSupport.parkNanos(WORK.toNanos());
            if (token.isEmpty()) continue;
            EntryId held = token.get();
            out.println(holder + " " + held.epoch() + " " + held.index());
            answer = in.readLine();
        }
    }
}
