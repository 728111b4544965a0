package carts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringfence.ReplicaHost;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class CartTopicTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int CARTS = 20;

    /** The JSON of each cart's events. */
    private final Map<String, List<String>> written = new HashMap<>();

    @Test
    void theTopicHasEachCartsEventsInOrderAfterTwoOutages(@TempDir Path directory)
            throws Exception {
        try (var broker = new Broker(directory);
                var producer = CartTopic.connect(broker.address());
                var host =
                        Main.start(
                                directory.resolve("r1"),
                                Broker.freeAddress(),
                                new CartTopic(producer))) {
            write(host);
            await(host, outbox -> outbox.failures() > 0);
            broker.start();
            await(host, outbox -> outbox.events() == 0);

            // The broker stops while events are in flight, and more events follow.
            var stopping = CompletableFuture.runAsync(broker::stop);
            while (!stopping.isDone()) write(host);
            stopping.join();
            write(host);
            await(host, outbox -> outbox.failures() > 0);
            broker.start();
            write(host);
            await(host, outbox -> outbox.events() == 0);

            assertEquals(written, withoutRepeats(read(broker)));
        }
    }

    @Test
    void noEventOfACartIsSentAfterOneThatFails() {
        List<String> sent = new ArrayList<>();
        var producer =
                new MockProducer<String, String>() {
                    @Override
                    public Future<RecordMetadata> send(ProducerRecord<String, String> record) {
                        sent.add(record.key());
                        return new CompletableFuture<>() {
                            @Override
                            public RecordMetadata get() throws ExecutionException {
                                throw new ExecutionException(new TimeoutException());
                            }
                        };
                    }
                };
        var batch = List.of(event("ann", 1), event("bob", 1), event("ann", 2));

        assertThrows(ExecutionException.class, () -> new CartTopic(producer).send(batch));
        assertEquals(List.of("ann", "bob"), sent);
    }

    private static Published<Cart.Event> event(String cart, long sequence) {
        var event = new Cart.Chosen("tea", 1);
        return new Published<>(EntryId.ZERO, 0, Instant.EPOCH, event, "", Map.of(), cart, sequence);
    }

    /** Each write must succeed, whether or not the broker runs. */
    private void write(ReplicaHost<?, ?> host) {
        for (int i = 0; i < 10 * CARTS; i++) {
            String cart = "cart" + i % CARTS;
            List<String> events = written.computeIfAbsent(cart, any -> new ArrayList<>());
            int pieces = events.size() + 1;
            host.entities(Cart.class)
                    .submit(new Cart.Choose(cart, "tea", pieces), TIMEOUT)
                    .toCompletableFuture()
                    .join()
                    .orElseThrow();
            events.add("{\"item\":\"tea\",\"pieces\":" + pieces + "}");
        }
    }

    private static void await(ReplicaHost<?, ?> host, Predicate<OutboxStatus> condition)
            throws InterruptedException {
        Instant end = Instant.now().plus(TIMEOUT);
        while (true) {
            var partitions = host.partitioned(Main.SHOP).outboxes(TIMEOUT).toCompletableFuture();
            List<OutboxStatus> all = partitions.join().get(0).orElseThrow();
            if (all.stream().filter(each -> each.name().equals("kafka")).anyMatch(condition))
                return;
            assertTrue(Instant.now().isBefore(end), all::toString);
            Thread.sleep(100);
        }
    }

    private static List<ConsumerRecord<String, String>> read(Broker broker) {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.address());
        var text = new StringDeserializer();
        try (var consumer = new KafkaConsumer<>(settings, text, text)) {
            var partitions =
                    consumer.partitionsFor(CartTopic.NAME).stream()
                            .map(each -> new TopicPartition(each.topic(), each.partition()))
                            .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
                consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
            }
            return records;
        }
    }

    /** Does what a reader of the topic does: it drops a number that is not above the last one. */
    private static Map<String, List<String>> withoutRepeats(
            List<ConsumerRecord<String, String>> records) {
        Map<String, List<String>> carts = new HashMap<>();
        Map<String, String> eventsByKey = new HashMap<>();
        for (var record : records) {
            List<String> events = carts.computeIfAbsent(record.key(), any -> new ArrayList<>());
            long sequence = Long.parseLong(header(record, "sequence"));
            String event = record.key() + " " + sequence;
            assertTrue(sequence <= events.size() + 1, "a gap before " + event);
            if (sequence > events.size()) events.add(record.value());
            assertEquals(
                    event,
                    eventsByKey.computeIfAbsent(header(record, "idempotency-key"), k -> event));
        }
        assertEquals(carts.values().stream().mapToInt(List::size).sum(), eventsByKey.size());
        return carts;
    }

    private static String header(ConsumerRecord<?, ?> record, String name) {
        return new String(record.headers().lastHeader(name).value(), UTF_8);
    }
}
