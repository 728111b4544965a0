package io.ringfence.benchmarks.zookeeper;

import io.ringfence.benchmarks.load.Client;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** Four sessions with the leader, used round-robin. */
final class ZookeeperClient implements Client {
    private static final int SESSIONS = 4;
    private static final int SESSION_MILLIS = 10_000;
    private static final int ANY_VERSION = -1;

    private final List<ZooKeeper> sessions;
    private final AtomicInteger turn = new AtomicInteger();

    private ZookeeperClient(List<ZooKeeper> sessions) {
        this.sessions = sessions;
    }

    static ZookeeperClient connect(String address) throws IOException {
        List<ZooKeeper> sessions = new ArrayList<>();
        for (int i = 0; i < SESSIONS; i++) {
            sessions.add(new ZooKeeper(address, SESSION_MILLIS, event -> {}));
        }
        return new ZookeeperClient(sessions);
    }

    private ZooKeeper session() {
        return sessions.get(Math.floorMod(turn.getAndIncrement(), SESSIONS));
    }

    @Override
    public CompletableFuture<?> create(String key, byte[] value) {
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        session()
                .create(
                        "/" + key,
                        value,
                        Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT,
                        (code, path, context, name) -> {
                            // An earlier attempt may have created the node.
                            boolean there = code == Code.NODEEXISTS.intValue();
                            end(done, there ? Code.OK.intValue() : code, value);
                        },
                        null);
        return done;
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        session()
                .setData(
                        "/" + key,
                        value,
                        ANY_VERSION,
                        (code, path, context, stat) -> end(done, code, value),
                        null);
        return done;
    }

    /** {@code sync} and then a read, in one session: ZooKeeper's way to a linearizable read. */
    @Override
    public CompletableFuture<?> get(String key) {
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        ZooKeeper session = session();
        session.sync("/" + key, (code, path, context) -> failIfNot(done, code), null);
        session.getData(
                "/" + key,
                false,
                (code, path, context, value, stat) -> end(done, code, value),
                null);
        return done;
    }

    private static void end(CompletableFuture<byte[]> done, int code, byte[] value) {
        failIfNot(done, code);
        done.complete(value);
    }

    private static void failIfNot(CompletableFuture<byte[]> done, int code) {
        if (code == Code.OK.intValue()) return;
        done.completeExceptionally(KeeperException.create(Code.get(code)));
    }

    @Override
    public void close() {
        try {
            for (ZooKeeper session : sessions) session.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
