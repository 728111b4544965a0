package io.ringfence.app.internal.demo;

import io.ringfence.app.internal.node.PortProbe;
import io.ringfence.internal.node.runtime.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Assigns directories and ports to the nodes of a demo. */
final class DemoPlan {
    private static final Pattern REPLICA = Pattern.compile("r[1-9]");

    /**
     * Below the ephemeral ports and those of embedded databases, so that a restarted node finds its
     * port free.
     */
    private static final int PORT_MIN = 20_000;

    private static final int PORT_MAX = 26_000;
    private static final int PORTS_TRIED_MAX = 100;

    private DemoPlan() {}

    static List<DemoNode> nodes(DemoSettings settings) {
        List<String> replicas = settings.replicas();
        requireSameGroup(settings.directory(), replicas);
        List<Integer> httpPorts =
                IntStream.range(0, replicas.size()).mapToObj(i -> settings.httpPort() + i).toList();
        httpPorts.forEach(DemoPlan::requireFree);
        List<HostPort> addresses = freeAddresses(replicas.size(), httpPorts);
        String seeds = String.join(",", addresses.stream().map(HostPort::toString).toList());
        List<String> common = new ArrayList<>(settings.arguments());
        common.addAll(List.of("--voters", String.join(",", replicas), "--seeds", seeds));
        List<DemoNode> nodes = new ArrayList<>();
        for (int i = 0; i < replicas.size(); i++) {
            Path directory = settings.directory().resolve(replicas.get(i));
            int http = httpPorts.get(i);
            nodes.add(
                    new DemoNode(
                            replicas.get(i), directory, addresses.get(i), http, common, List.of()));
        }
        return nodes;
    }

    /** Existing data belongs to exactly the replicas that bootstrapped the group. */
    private static void requireSameGroup(Path directory, List<String> replicas) {
        if (!Files.isDirectory(directory)) return;
        try (Stream<Path> files = Files.list(directory)) {
            List<String> found =
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> REPLICA.matcher(name).matches())
                            .sorted()
                            .toList();
            if (found.isEmpty() || found.equals(replicas)) return;
            throw new DemoException(
                    directory
                            + " holds a group of "
                            + found.size()
                            + " replicas: give --nodes "
                            + found.size()
                            + ", or another --dir");
        } catch (IOException e) {
            throw new DemoException(directory + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static void requireFree(int port) {
        try {
            PortProbe.requireFree(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException e) {
            throw new DemoException("port " + port + " is in use: give another --http-port", e);
        }
    }

    static List<HostPort> freeAddresses(int count) {
        return freeAddresses(count, List.of());
    }

    /** All ports stay bound until all are found, so that none is found twice. */
    private static List<HostPort> freeAddresses(int count, List<Integer> reserved) {
        List<ServerSocket> held = new ArrayList<>();
        try {
            while (held.size() < count) held.add(listening(reserved, 1));
            return held.stream().map(s -> new HostPort("127.0.0.1", s.getLocalPort())).toList();
        } catch (IOException e) {
            throw new DemoException("no free port: " + e.getMessage(), e);
        } finally {
            held.forEach(DemoPlan::release);
        }
    }

    private static ServerSocket listening(List<Integer> reserved, int tried) throws IOException {
        int port = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX);
        if (reserved.contains(port)) return listening(reserved, tried);
        try {
            return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            if (tried >= PORTS_TRIED_MAX) throw e;
            return listening(reserved, tried + 1);
        }
    }

    private static void release(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new DemoException("a port cannot be released: " + e.getMessage(), e);
        }
    }
}
