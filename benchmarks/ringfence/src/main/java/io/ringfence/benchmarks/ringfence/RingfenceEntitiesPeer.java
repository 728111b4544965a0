package io.ringfence.benchmarks.ringfence;

import akka.actor.typed.ActorSystem;
import io.ringfence.api.RingfenceClient;
import io.ringfence.benchmarks.load.Client;
import io.ringfence.entity.EntityClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Like {@link RingfenceSessionsPeer}, but each key is an entity of the kind {@link Value}. */
public class RingfenceEntitiesPeer extends RingfenceEventsPeer {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Override
    Class<?> application() {
        return Value.class;
    }

    @Override
    Client connect(ActorSystem<Void> system) {
        Client client =
                new Values(
                        system, RingfenceClient.get(system).entities(EventMap.GROUP, new Value()));
        client.get("first").join();
        return client;
    }

    private record Values(
            ActorSystem<Void> system,
            EntityClient<Value.State, EventMap.Put, EventMap.Reply> values)
            implements Client {
        @Override
        public CompletableFuture<?> put(String key, byte[] value) {
            return MemberClient.done(values.submit(new EventMap.Put(key, text(value)), TIMEOUT));
        }

        @Override
        public CompletableFuture<?> get(String key) {
            return MemberClient.done(values.state(key, TIMEOUT));
        }

        @Override
        public void close() {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
