package carts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Published;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends the events of all carts to a topic, keyed by cart. Thread-safe. */
public final class CartTopic {
    public static final String NAME = "cart-events";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Producer<String, String> producer;

    public CartTopic(Producer<String, String> producer) {
        this.producer = producer;
    }

    /** While the brokers are down, a send fails after 10 s at most, and Ringfence tries again. */
    public static Producer<String, String> connect(String brokers) {
        Map<String, Object> settings =
                Map.of(
                        ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, brokers,
                        ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true,
                        ProducerConfig.ACKS_CONFIG, "all",
                        ProducerConfig.LINGER_MS_CONFIG, 0,
                        ProducerConfig.MAX_BLOCK_MS_CONFIG, 3_000,
                        ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 5_000,
                        ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 7_000);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    public EntityOutbox<Cart.Event> consumer() {
        return EntityOutbox.batches("kafka", Cart.Event.class, this::send).fromOldest();
    }

    /** Returns when the brokers have acknowledged all events. After a failure they come again. */
    void send(List<Published<Cart.Event>> batch)
            throws ExecutionException, InterruptedException, JsonProcessingException {
        Map<String, Future<?>> lastOfCart = new HashMap<>();
        for (var next : batch) {
            // Even an idempotent producer continues after a failed send, which would leave a gap.
            Future<?> previous = lastOfCart.get(next.entityKey());
            if (previous != null) previous.get();
            Future<?> sent = producer.send(recordOf(next));
            // Without a broker, each further send would block for its own timeout.
            if (sent.isDone()) sent.get();
            lastOfCart.put(next.entityKey(), sent);
        }
        for (Future<?> sent : lastOfCart.values()) sent.get();
    }

    private static ProducerRecord<String, String> recordOf(Published<Cart.Event> next)
            throws JsonProcessingException {
        var record =
                new ProducerRecord<>(NAME, next.entityKey(), JSON.writeValueAsString(next.event()));
        record.headers()
                .add("type", next.event().getClass().getSimpleName().getBytes(UTF_8))
                .add("sequence", Long.toString(next.sequence()).getBytes(UTF_8))
                .add("idempotency-key", next.key().getBytes(UTF_8));
        return record;
    }
}
