package io.ringfence.sample;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.client.ClientSettings;
import io.ringfence.client.HeldLease;
import io.ringfence.client.Outcome;
import io.ringfence.client.RegistryClient;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * Competes for a lease until its process exits, and writes to the guarded resource while it holds
 * the lease. It does some work between checking the lease and writing, and cannot notice a pause
 * there.
 */
public final class LeaseWorker {
    private static final Duration TTL = Duration.ofMillis(1_500);
    private static final Duration WITHIN = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration WORK = Duration.ofMillis(25);

    private LeaseWorker() {}

    /**
     * @param arguments the lease, the holder, the resource's port, the HTTP ports of the nodes
     */
    public static void main(String[] arguments) throws IOException {
        String holder = arguments[1];
        String[] nodes =
                Arrays.stream(arguments)
                        .skip(3)
                        .map("http://127.0.0.1:"::concat)
                        .toArray(String[]::new);
        InetAddress here = InetAddress.getLoopbackAddress();
        try (RegistryClient client =
                        RegistryClient.connect(ClientSettings.of(nodes).withTimeout(WITHIN));
                Socket resource = new Socket(here, Integer.parseInt(arguments[2]))) {
            var out = new PrintStream(resource.getOutputStream(), true, UTF_8);
            var in = new BufferedReader(new InputStreamReader(resource.getInputStream(), UTF_8));
            while (true) {
                if (client.hold(arguments[0], holder, TTL, () -> {})
                        instanceof Outcome.Done<HeldLease> done) {
                    try (HeldLease lease = done.result()) {
                        work(holder, lease, out, in);
                    }
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /** Writes until the lease is lost. */
    private static void work(String holder, HeldLease lease, PrintStream out, BufferedReader in)
            throws IOException {
        for (var token = lease.token(); token.isPresent(); token = lease.token()) {
            LockSupport.parkNanos(WORK.toNanos());
            out.println(holder + " " + token.get().epoch() + " " + token.get().index());
            if (in.readLine() == null) throw new EOFException("the resource was closed");
        }
    }
}
