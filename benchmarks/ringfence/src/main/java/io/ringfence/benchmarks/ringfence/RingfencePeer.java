package io.ringfence.benchmarks.ringfence;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.RingfenceClient;
import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.Site;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand;

/** Ringfence by its actor API: the client is a member of the cluster that has no replica. */
public class RingfencePeer extends RingfenceNodes {
    @Override
    public final Client connect(Site site) throws Exception {
        leaderPort(site);
        ActorSystem<Void> system = MemberClient.join(site, clientSettings());
        var registry = RingfenceClient.get(system).group("registry", Registry.codec());
        return new MemberClient<>(
                system,
                registry,
                registry::submit,
                RegistryCommand.Put::new,
                RegistryCommand.Get::new);
    }

    Config clientSettings() {
        return ConfigFactory.empty();
    }
}
