package carts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;

/** A real broker, which is its own controller. It keeps its data and its address when it stops. */
final class Broker implements AutoCloseable {
    private final String address = freeAddress();
    private final Properties settings = new Properties();
    private KafkaRaftServer server;

    /** Does not start the broker. */
    Broker(Path directory) throws IOException {
        String text =
                """
                process.roles=broker,controller
                node.id=1
                listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
                controller.listener.names=CONTROLLER
                controller.quorum.voters=1@%2$s
                log.dirs=%3$s
                log.cleaner.enable=false
                num.partitions=3
                """
                        .formatted(address, freeAddress(), directory.resolve("kafka"));
        Path file = Files.writeString(directory.resolve("kafka.properties"), text);
        try (var lines = Files.newBufferedReader(file)) {
            settings.load(lines);
        }
        String[] format = {"format", "-c", file.toString(), "--cluster-id=" + Uuid.randomUuid()};
        if (StorageTool.execute(format, System.out) != 0) {
            throw new IOException("the broker's directory cannot be formatted");
        }
    }

    static String freeAddress() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }

    String address() {
        return address;
    }

    void start() {
        server = new KafkaRaftServer(KafkaConfig.fromProps(settings), Time.SYSTEM);
        server.startup();
    }

    void stop() {
        server.shutdown();
        server.awaitShutdown();
        server = null;
    }

    @Override
    public void close() {
        if (server != null) stop();
    }
}
