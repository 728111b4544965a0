package io.ringfence.benchmarks.ringfence;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** Three nodes with a {@link FeatureLoad}, and the three interfaces of one of them. */
final class FeatureCluster implements AutoCloseable {
    static final int NODES = 3;

    private static final Path LAUNCHER =
            Path.of(System.getProperty("benchmarks.directory")).resolveSibling("ringfence");

    private final HostCluster nodes;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private int node;
    private String url;

    FeatureCluster(int partitions) throws IOException {
        nodes = new HostCluster(Host.Application.FEATURES, partitions, NODES, 0);
        nodes.useOptions(List.of(ConsumerCluster.HEAP, "-Dringfence.inspector=on"));
    }

    HostCluster nodes() {
        return nodes;
    }

    /** Chooses a node that does not lead the first partition. Returns false without leaders. */
    boolean connect() throws IOException {
        List<String> leaders = nodes.ask(0, "leaders");
        if (leaders.contains("-")) return false;
        node = (Integer.parseInt(leaders.get(0).substring(1)) + 1) % NODES;
        url = java("url").get(0);
        return true;
    }

    boolean isConnected() {
        return url != null;
    }

    /** Stops the nodes, and deletes their data. */
    void wipe() throws IOException {
        url = null;
        nodes.stopAll();
        for (int each = 0; each < NODES; each++) nodes.wipe(each);
    }

    long cpuMicros() throws IOException {
        return LongStream.of(nodes.cpuMicros()).sum();
    }

    List<String> java(String line) throws IOException {
        return nodes.ask(node, line);
    }

    /** Runs {@code ./ringfence} against the node, and returns the file with its output. */
    Path command(String line) throws IOException, InterruptedException {
        return commandAt("", line);
    }

    Path commandAt(String path, String line) throws IOException, InterruptedException {
        return localCommand(line + " --url " + url + path + " --http-token " + Host.TOKEN);
    }

    /** The names of files are relative to the cluster's directory. */
    Path localCommand(String line) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(LAUNCHER.toString()));
        words.addAll(List.of(line.split(" ", -1)));
        Path output = file("command.out");
        Path errors = file("command.err");
        Process command =
                new ProcessBuilder(words)
                        .directory(output.getParent().toFile())
                        .redirectOutput(output.toFile())
                        .redirectError(errors.toFile())
                        .start();
        if (command.waitFor() == 0) return output;
        throw new IOException(line + ": " + Files.readString(errors) + Files.readString(output));
    }

    Path file(String name) {
        return Path.of(nodes.path(name));
    }

    String get(String path) throws IOException, InterruptedException {
        return http("GET", path, "");
    }

    String http(String method, String path, String body) throws IOException, InterruptedException {
        return send(method, url + path, body, BodyHandlers.ofString());
    }

    void download(String address) throws IOException, InterruptedException {
        send("GET", address, "", BodyHandlers.ofFile(file("download")));
    }

    private <T> T send(String method, String address, String body, BodyHandler<T> handler)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(address))
                        .header("Authorization", "Bearer " + Host.TOKEN)
                        .method(method, BodyPublishers.ofString(body))
                        .build();
        HttpResponse<T> response = client.send(request, handler);
        if (response.statusCode() == 200) return response.body();
        throw new IOException(address + ": " + response.statusCode() + " " + response.body());
    }

    @Override
    public void close() throws IOException {
        nodes.close();
    }
}
