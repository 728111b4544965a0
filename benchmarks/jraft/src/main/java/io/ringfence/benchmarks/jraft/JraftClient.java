package io.ringfence.benchmarks.jraft;

import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import com.alipay.sofa.jraft.util.Endpoint;
import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.KeyValue;
import io.ringfence.benchmarks.load.Site;
import java.util.concurrent.CompletableFuture;

/** Sends requests to one server, and follows its redirects to the leader. */
final class JraftClient implements Client {
    private static final int TIMEOUT_MILLIS = 5000;

    private final CliClientServiceImpl service;
    private volatile Endpoint leader;

    JraftClient(CliClientServiceImpl service, Site site) {
        this.service = service;
        this.leader = new Endpoint(Site.HOST, site.port(0, 0));
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
        return send(KeyValue.put(key, value));
    }

    @Override
    public CompletableFuture<?> get(String key) {
        return send(KeyValue.get(key));
    }

    private CompletableFuture<byte[]> send(byte[] command) {
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        send(command, done);
        return done;
    }

    private void send(byte[] command, CompletableFuture<byte[]> done) {
        Endpoint asked = leader;
        try {
            service.getRpcClient()
                    .invokeAsync(
                            asked,
                            new KeyValueRequest(command),
                            (answer, failure) -> {
                                if (failure != null) done.completeExceptionally(failure);
                                else take((KeyValueAnswer) answer, asked, command, done);
                            },
                            TIMEOUT_MILLIS);
        } catch (Exception e) {
            done.completeExceptionally(e);
        }
    }

    /** A follower's response names the leader, if the follower knows it. */
    private void take(
            KeyValueAnswer answer, Endpoint asked, byte[] command, CompletableFuture<byte[]> done) {
        if (answer.refusal() == null) {
            done.complete(answer.value());
        } else if (answer.leader() != 0 && answer.leader() != asked.getPort()) {
            leader = new Endpoint(Site.HOST, answer.leader());
            send(command, done);
        } else {
            done.completeExceptionally(new IllegalStateException(answer.refusal()));
        }
    }

    @Override
    public void close() {
        service.shutdown();
    }
}
