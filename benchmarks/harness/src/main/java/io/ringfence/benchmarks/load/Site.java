package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Where the servers of one run keep their data, and where they listen. */
public final class Site {
    /** The number of servers, unless a task names another. */
    public static final int SERVERS = 3;

    public static final String HOST = "127.0.0.1";

    private final Path directory;
    private final List<Integer> ports;
    private final int portsPerServer;

    private Site(Path directory, List<Integer> ports, int portsPerServer) {
        this.directory = directory;
        this.ports = ports;
        this.portsPerServer = portsPerServer;
    }

    /** Recreates the directories, and finds free ports. */
    static Site make(Path directory, int servers, int portsPerServer) throws IOException {
        Directories.delete(directory);
        for (int server = 0; server < servers; server++) {
            Files.createDirectories(directory.resolve("server" + server));
        }
        List<Integer> ports = freePorts(servers * portsPerServer + 1);
        return new Site(directory.toRealPath(), ports, portsPerServer);
    }

    /** Keeps each port bound until the last is found, so that all are distinct. */
    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                held.add(new ServerSocket(0, 1, InetAddress.getByName(HOST)));
            }
            return held.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : held) socket.close();
        }
    }

    /** Removes all that the servers wrote. */
    void delete() throws IOException {
        Directories.delete(directory);
    }

    public int servers() {
        return (ports.size() - 1) / portsPerServer;
    }

    public Path directory() {
        return directory;
    }

    /** One server's own directory. */
    public Path directory(int server) {
        return directory.resolve("server" + server);
    }

    /**
     * @param use which of the server's ports, from 0
     */
    public int port(int server, int use) {
        return ports.get(server * portsPerServer + use);
    }

    public String address(int server, int use) {
        return HOST + ":" + port(server, use);
    }

    /** The addresses of all servers for one use, in order. */
    public List<String> addresses(int use) {
        return IntStream.range(0, servers()).mapToObj(server -> address(server, use)).toList();
    }

    /** For a client that the servers connect to. */
    public int clientPort() {
        return ports.get(ports.size() - 1);
    }
}
