package io.ringfence.benchmarks.ringfence;

import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.HttpPeer;
import io.ringfence.benchmarks.load.Site;
import io.ringfence.client.ClientSettings;
import io.ringfence.client.Outcome;
import io.ringfence.client.RegistryClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Ringfence through {@code ringfence-client}, at the leader, with a thread per request. */
public class RingfenceClientPeer extends RingfenceNodes implements HttpPeer {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    public Client connect(Site site) throws Exception {
        ClientSettings plain = ClientSettings.of(url(site, leaderPort(site))).withoutDiscovery();
        ClientSettings settings = tls(site).map(plain::withTls).orElse(plain);
        return new Connected(
                RegistryClient.connect(settings.withTimeout(TIMEOUT)),
                Executors.newCachedThreadPool(Waiting::new));
    }

    @Override
    public URI keys(Site site) throws IOException, InterruptedException {
        return URI.create(url(site, leaderPort(site)) + "/v1/registry/");
    }

    /** A thread that may block on responses. */
    private static final class Waiting extends Thread {
        Waiting(Runnable work) {
            super(work, "client");
            setDaemon(true);
        }
    }

    private record Connected(RegistryClient client, ExecutorService threads) implements Client {
        @Override
        public CompletableFuture<?> put(String key, byte[] value) {
            return asked(() -> client.put(key, value));
        }

        @Override
        public CompletableFuture<?> get(String key) {
            return asked(() -> client.get(key));
        }

        /** Runs directly on a thread that may block, which avoids a thread handoff per request. */
        private <R> CompletableFuture<R> asked(Supplier<Outcome<R>> request) {
            Supplier<R> done = () -> request.get().orElseThrow();
            return Thread.currentThread() instanceof Waiting
                    ? CompletableFuture.completedFuture(done.get())
                    : CompletableFuture.supplyAsync(done, threads);
        }

        @Override
        public void close() {
            threads.shutdown();
            client.close();
        }
    }
}
