package io.ringfence.benchmarks.jraft;

import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.Peer;
import io.ringfence.benchmarks.load.Site;
import io.ringfence.benchmarks.load.Tethered;
import java.util.List;

/** SOFAJRaft, with servers of {@link JraftServer}. */
public final class JraftPeer implements Peer {
    private static final List<String> OPENED =
            List.of(
                    "--add-opens=java.base/java.lang=ALL-UNNAMED",
                    "--add-opens=java.base/java.util=ALL-UNNAMED");

    @Override
    public int portsPerServer() {
        return 1;
    }

    @Override
    public List<String> server(int index, Site site) {
        return Tethered.java(
                OPENED,
                JraftServer.class,
                site.directory(index).toString(),
                String.valueOf(site.port(index, 0)),
                String.join(",", site.addresses(0)));
    }

    @Override
    public Client connect(Site site) {
        // By default the client rejects requests while more than 512 KiB wait to be sent.
        System.setProperty("bolt.channel_write_buf_high_water_mark", String.valueOf(64 << 20));
        CliClientServiceImpl service = new CliClientServiceImpl();
        service.init(new CliOptions());
        return new JraftClient(service, site);
    }
}
