package io.ringfence.benchmarks.zookeeper;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.Peer;
import io.ringfence.benchmarks.load.Site;
import io.ringfence.benchmarks.load.Tethered;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** ZooKeeper with its default settings, which sync the log before each response. */
public final class ZookeeperPeer implements Peer {
    private static final int CLIENTS = 0;
    private static final int QUORUM = 1;
    private static final int ELECTION = 2;
    private static final int TIMEOUT_MILLIS = 1000;

    private static final String SETTINGS =
            """
            tickTime=2000
            initLimit=10
            syncLimit=5
            admin.enableServer=false
            4lw.commands.whitelist=srvr
            dataDir=%s
            clientPort=%d
            clientPortAddress=%s
            """;

    @Override
    public int portsPerServer() {
        return 3;
    }

    @Override
    public List<String> server(int index, Site site) throws IOException {
        Path data = Files.createDirectories(site.directory(index).resolve("data"));
        Files.writeString(data.resolve("myid"), String.valueOf(index));
        StringBuilder settings =
                new StringBuilder(SETTINGS.formatted(data, site.port(index, CLIENTS), Site.HOST));
        for (int i = 0; i < Site.SERVERS; i++) {
            String address = site.address(i, QUORUM) + ":" + site.port(i, ELECTION);
            settings.append("server.%d=%s%n".formatted(i, address));
        }
        Path file = site.directory(index).resolve("zoo.cfg");
        Files.writeString(file, settings);
        return Tethered.java(List.of(), QuorumPeerMain.class, file.toString());
    }

    @Override
    public Client connect(Site site) throws Exception {
        return ZookeeperClient.connect(leader(site));
    }

    /** The address of the server that reports being the leader. */
    private static String leader(Site site) throws IOException {
        for (int i = 0; i < Site.SERVERS; i++) {
            try (Socket socket = new Socket()) {
                InetSocketAddress server = new InetSocketAddress(Site.HOST, site.port(i, CLIENTS));
                socket.connect(server, TIMEOUT_MILLIS);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.getOutputStream().write("srvr".getBytes(US_ASCII));
                String answer = new String(socket.getInputStream().readAllBytes(), US_ASCII);
                if (answer.contains("Mode: leader")) return site.address(i, CLIENTS);
            }
        }
        throw new IOException("no server leads yet");
    }
}
