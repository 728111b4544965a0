package io.ringfence.benchmarks.ringfence;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.GroupClient;
import io.ringfence.api.RingfenceClient;
import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.Peer;
import io.ringfence.benchmarks.load.Site;
import io.ringfence.benchmarks.load.Tethered;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Three applications that embed a replica of {@link EventMap}, and a client in their cluster. */
public class RingfenceEventsPeer implements Peer {
    private ActorSystem<Void> system;

    @Override
    public int portsPerServer() {
        return 1;
    }

    @Override
    public List<String> server(int index, Site site) {
        return Tethered.node(
                application(),
                "r" + index,
                site.directory(index).resolve("data").toString(),
                site.address(index, RingfenceNodes.CLUSTER),
                String.join(",", site.addresses(RingfenceNodes.CLUSTER)));
    }

    Class<?> application() {
        return EventMap.class;
    }

    @Override
    public Client connect(Site site) throws Exception {
        // A client whose first write fails is closed, together with its actor system.
        if (system == null || system.getWhenTerminated().toCompletableFuture().isDone()) {
            system = MemberClient.join(site, ConfigFactory.empty());
        }
        return connect(system);
    }

    Client connect(ActorSystem<Void> system) throws Exception {
        GroupClient<EventMap.Command, EventMap.Reply> map =
                RingfenceClient.get(system).group(EventMap.GROUP, new EventMap().codec());
        map.query(new EventMap.Get("first"), Duration.ofMinutes(1))
                .toCompletableFuture()
                .get()
                .orElseThrow();
        return new MemberClient<>(
                system,
                map,
                writer(map),
                (key, value) -> new EventMap.Put(key, text(value)),
                EventMap.Get::new);
    }

    <C, R> MemberClient.Writer<C, R> writer(GroupClient<C, R> group) {
        return group::submit;
    }

    /** As many letters as the value has bytes. */
    static String text(byte[] value) {
        return new String(value, StandardCharsets.ISO_8859_1);
    }
}
