package io.ringfence.multijvm.resync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Item;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.load.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients that fill a set of keys with large values, and then overwrite them at random. */
final class Overwrites implements AutoCloseable {
    private static final String PREFIX = "large/";
    private static final int CLIENTS = 25;
    private static final int READ_BACK_EVERY = 50;

    /** A write that was acknowledged. Its value follows from the seed. */
    private record Write(long index, long seed) {}

    private final NodeClient client;
    private final int keys;
    private final int valueBytes;
    private final Map<String, Write> latest = new ConcurrentHashMap<>();
    private final Set<String> uncertain = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Integer> rejections = new ConcurrentHashMap<>();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final Workers workers = new Workers();

    Overwrites(NodeClient client, int keys, int valueBytes) {
        this.client = client;
        this.keys = keys;
        this.valueBytes = valueBytes;
    }

    /** Writes each key once. */
    void fill() {
        Workers.runOnce(CLIENTS, this::fill);
    }

    private void fill(int number) {
        for (int key = number; key < keys; key += CLIENTS) {
            int each = key;
            Await.done("key " + key + " is written", () -> put(each, each));
        }
    }

    /** Starts to overwrite, at most that often. */
    void start(int writesPerSecond) {
        workers.start(
                CLIENTS, Duration.ofSeconds(CLIENTS).dividedBy(writesPerSecond), this::overwrite);
    }

    /** Each client has keys of its own, so the writes of a key are in order. */
    private void overwrite(int worker, int number) {
        SplittableRandom random = new SplittableRandom((long) number * CLIENTS + worker);
        put(random.nextInt(keys / CLIENTS) * CLIENTS + worker, random.nextLong());
    }

    private Answer<Written> put(int number, long seed) {
        String key = PREFIX + number;
        Answer<Written> answer = client.put(key, value(seed));
        if (answer instanceof Answer.Rejected<Written> rejected) {
            rejections.merge(rejected.status(), 1, Integer::sum);
        } else if (answer.isDone()) {
            latest.put(key, new Write(answer.done().index(), seed));
            acknowledged.incrementAndGet();
        } else {
            uncertain.add(key);
        }
        return answer;
    }

    /** Random letters, which no database compresses much. */
    private String value(long seed) {
        Random random = new Random(seed);
        char[] letters = new char[valueBytes];
        for (int i = 0; i < valueBytes; i++) letters[i] = (char) ('0' + random.nextInt(64));
        return new String(letters);
    }

    int acknowledged() {
        return acknowledged.get();
    }

    /** How often each HTTP status rejected a write. */
    Map<Integer, Integer> rejections() {
        return new TreeMap<>(rejections);
    }

    /** Verifies that a replica has the version of each key's last write, and some of the values. */
    void verify(NodeClient replica) {
        List<Item> items = replica.listAll(PREFIX, "local");
        assertThat(items).hasSize(keys);
        for (int i = 0; i < keys; i++) {
            Item item = items.get(i);
            Write write = latest.get(item.key());
            if (uncertain.contains(item.key()) && item.version() > write.index()) continue;
            assertThat(item.version()).as(item.key()).isEqualTo(write.index());
            if (i % READ_BACK_EVERY != 0) continue;
            assertThat(replica.get(item.key(), "local").done().text())
                    .isEqualTo(value(write.seed()));
        }
    }

    @Override
    public void close() {
        workers.stop();
    }
}
