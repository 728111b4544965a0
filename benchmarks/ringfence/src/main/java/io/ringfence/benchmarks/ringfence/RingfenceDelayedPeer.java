package io.ringfence.benchmarks.ringfence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.benchmarks.load.DelayProxy;
import io.ringfence.benchmarks.load.DelayedPeer;
import io.ringfence.benchmarks.load.Site;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The nodes reach one another through a proxy that delays their messages, but not the client's. */
public final class RingfenceDelayedPeer extends RingfencePeer implements DelayedPeer {
    private static final int BEHIND_PROXY = 2;

    private final DelayProxy proxy = new DelayProxy();

    @Override
    public int portsPerServer() {
        return super.portsPerServer() + 1;
    }

    @Override
    public List<String> server(int index, Site site) throws IOException {
        proxy.forward(site.port(index, CLUSTER), site.port(index, BEHIND_PROXY));
        List<String> command = new ArrayList<>(super.server(index, site));
        command.add("--bind=" + site.address(index, BEHIND_PROXY));
        return command;
    }

    @Override
    Config clientSettings() {
        return ConfigFactory.parseMap(
                Map.of(
                        "akka.remote.artery.advanced.tcp.outbound-client-hostname",
                        DelayProxy.DIRECT_HOST));
    }

    @Override
    public void roundTrip(Duration delay) {
        proxy.delay(delay.dividedBy(2));
    }
}
