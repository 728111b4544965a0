package io.ringfence.benchmarks.ringfence;

import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.Site;
import java.util.concurrent.CompletableFuture;

/** Ringfence over HTTP, at the leader, with one connection per request in flight. */
public final class RingfenceHttpPeer extends RingfenceNodes {
    private static final byte[] NOTHING = {};

    @Override
    public Client connect(Site site) throws Exception {
        return new Connected(new HttpConnections(Site.HOST, leaderPort(site)));
    }

    private record Connected(HttpConnections leader) implements Client {
        @Override
        public CompletableFuture<?> put(String key, byte[] value) {
            return leader.send("PUT", "/v1/registry/" + key, value);
        }

        @Override
        public CompletableFuture<?> get(String key) {
            return leader.send("GET", "/v1/registry/" + key, NOTHING);
        }

        @Override
        public void close() {
            leader.close();
        }
    }
}
