package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Writes to the carts of a {@link CartsService}, and keeps their model. Each cart has one writer,
 * which checks every reply. A request may fail only because its node was killed.
 */
final class CartsLoad implements AutoCloseable {
    private static final int WRITERS = 8;
    private static final int INTERVAL_MILLIS = 50;
    private static final List<String> ITEMS = List.of("tea", "milk", "rice");

    record Cart(SortedMap<String, Integer> pieces, long events, String lastItem) {
        static final Cart EMPTY = new Cart(new TreeMap<>(), 0, "");

        Cart after(String item, int change) {
            int before = pieces.getOrDefault(item, 0);
            if (before == 0 && change < 0) return this;
            SortedMap<String, Integer> next = new TreeMap<>(pieces);
            if (before + change > 0) next.put(item, before + change);
            else next.remove(item);
            return new Cart(next, events + 1, item);
        }

        int total() {
            return pieces.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    final Map<String, Cart> model = new ConcurrentHashMap<>();
    final Set<String> written = ConcurrentHashMap.newKeySet();

    /** The nodes that may not respond. */
    final Set<Integer> down = ConcurrentHashMap.newKeySet();

    private final CartsService service;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(WRITERS);
    private final List<AtomicLong> writes = new ArrayList<>();
    private final AtomicLong slowestNanos = new AtomicLong();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    CartsLoad(CartsService service) {
        this.service = service;
    }

    /** The carts {@code c0}, {@code c1} and so on exist. */
    void start(int carts) {
        for (int writer = 0; writer < WRITERS; writer++) {
            int own = writer;
            Random random = new Random(writer);
            AtomicLong count = new AtomicLong();
            writes.add(count);
            Runnable write =
                    () -> {
                        try {
                            int change = random.nextInt(4) == 0 ? -2 : 1 + random.nextInt(3);
                            String item = ITEMS.get(random.nextInt(ITEMS.size()));
                            change(choose(own, carts, random), item, change);
                            count.incrementAndGet();
                        } catch (RuntimeException | AssertionError e) {
                            failure.compareAndSet(null, e);
                        }
                    };
            threads.scheduleWithFixedDelay(write, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** A few carts that stay in memory, any existing cart, or one that is mostly new. */
    private static String choose(int writer, int carts, Random random) {
        int kind = random.nextInt(10);
        int range = kind < 4 ? 5 : carts / WRITERS;
        return (kind == 9 ? "new" : "c") + (random.nextInt(range) * WRITERS + writer);
    }

    void change(String cart, String item, int change) {
        String path = "/carts/%s/%s/%d".formatted(cart, item, change);
        String key = UUID.randomUUID().toString();
        long startNanos = System.nanoTime();
        String reply = send(1 + Math.floorMod(key.hashCode(), 3), path, key);
        slowestNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
        Cart after = model.getOrDefault(cart, Cart.EMPTY).after(item, change);
        assertThat(reply).as(path).isEqualTo(after.pieces().toString());
        if (after.events() > 0) model.put(cart, after);
        written.add(cart);
    }

    private String send(int node, String path, String key) {
        if (down.contains(node)) return send(node % 3 + 1, path, key);
        try {
            return service.post(node, path, key);
        } catch (IOException e) {
            if (!down.contains(node)) throw new AssertionError("r" + node + " failed " + path, e);
            return send(node, path, key);
        }
    }

    /** Waits until each writer has had that many more replies. */
    void awaitWrites(int more) {
        for (AtomicLong count : writes) {
            long target = count.get() + more;
            Await.until(
                    "the writers continue",
                    TestCluster.FORMING,
                    () -> count.get() >= target || failure.get() != null,
                    service::logs);
        }
        check();
    }

    /** The time of the slowest write since the last call. */
    Duration takeSlowest() {
        return Duration.ofNanos(slowestNanos.getAndSet(0));
    }

    long writes() {
        return writes.stream().mapToLong(AtomicLong::get).sum();
    }

    void finish() throws InterruptedException {
        threads.shutdown();
        assertThat(threads.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
        check();
    }

    private void check() {
        if (failure.get() != null) throw new AssertionError(service.logs(), failure.get());
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
