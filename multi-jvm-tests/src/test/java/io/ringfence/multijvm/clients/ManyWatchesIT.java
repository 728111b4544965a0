package io.ringfence.multijvm.clients;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** More idle watchers than a node allows. They connect at once, and none of them disconnects. */
@Isolated("its clients need the processors")
@Tag("release")
class ManyWatchesIT {
    private static final int CLIENTS = 4_200;

    /** {@code ringfence.http.watches}, by default. */
    private static final int WATCHES = 2_048;

    private static final String TAKEN = "HTTP/1.1 200 OK";
    private static final String REFUSED = "HTTP/1.1 503 Service Unavailable";

    private static final String WATCH = "GET /v1/watch HTTP/1.1\r\nHost: localhost\r\n\r\n";

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(ClusterPlan.one("watches").patient());

    @Test
    @DisplayName("with 4,200 idle watches a node still serves health checks, reads and writes")
    void aNodeStillServesOtherClients(TestCluster cluster) throws IOException {
        Node node = cluster.node("r1");
        List<Socket> clients = new ArrayList<>();
        List<String> answers = new ArrayList<>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                Socket client = new Socket(InetAddress.getLoopbackAddress(), node.httpPort());
                clients.add(client);
                client.getOutputStream().write(WATCH.getBytes(US_ASCII));
            }
            for (Socket client : clients) answers.add(answer(client));
            assertThat(Collections.frequency(answers, TAKEN)).isEqualTo(WATCHES);
            assertThat(Collections.frequency(answers, REFUSED)).isEqualTo(CLIENTS - WATCHES);

            NodeClient client = node.client();
            client.raw("GET", "/health/alive", new byte[0]).done();
            client.put("beside", "them").done();
            assertThat(client.get("beside").done().bytes()).isEqualTo("them".getBytes(US_ASCII));
        } finally {
            for (Socket client : clients) client.close();
        }
    }

    /** The status. A rejected client is also disconnected. */
    private static String answer(Socket client) throws IOException {
        client.setSoTimeout(120_000);
        BufferedReader lines =
                new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
        String status = lines.readLine();
        if (REFUSED.equals(status)) lines.transferTo(Writer.nullWriter());
        return status;
    }
}
