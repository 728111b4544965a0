package io.ringfence.benchmarks.ringfence;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.ReplicaStatus;
import io.ringfence.benchmarks.load.Site;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.Token;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One node of a {@link HostCluster}. It responds to each line of its input with figures. It also
 * runs on the jar of a baseline, so it uses only the public API.
 */
public final class Host {
    static final String RESULT = "measured ";
    static final String METRICS_PROPERTY = "benchmarks.metrics";

    /** Without a token the commands would need the inspector, which makes entries larger. */
    static final String TOKEN = "benchmarks";

    /** What a host runs. Each application has a number of partitions or of groups. */
    enum Application {
        /** {@link Value}s and {@link Alarm}s in partitions. */
        ENTITIES,
        /** Also the {@link Texts}, with their consumers, in one partition. */
        CONSUMERS,
        /** Also the counters of a {@link KeyLoad}, in one partition. */
        KEYS,
        /** The kinds of a {@link FeatureLoad}, in partitions. */
        FEATURES,
        /** One {@link MapLoad.KeyedMap} in partitions. */
        PARTITIONS,
        /** An {@link EventMap} in each group. */
        GROUPS
    }

    /** Responds to the words of one line. */
    interface Requests {
        Object respond(String[] words) throws InterruptedException;
    }

    private Host() {}

    /** Takes its id, directory and address, the seed nodes, the application, and its number. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> voters = voters(arguments);
        Application application = Application.valueOf(arguments[4]);
        int count = Integer.parseInt(arguments[5]);
        if (application == Application.ENTITIES) {
            serveEntities(Value.group(new Value(), new Alarm()).withPartitions(count), arguments);
        } else if (application == Application.CONSUMERS) {
            ConsumerLoad.serve(arguments);
        } else if (application == Application.KEYS) {
            KeyLoad.serve(arguments);
        } else if (application == Application.FEATURES) {
            FeatureLoad.serve(count, arguments);
        } else if (application == Application.PARTITIONS) {
            var map = Group.of("map", new MapLoad.KeyedMap()).withPartitions(count);
            serveMaps(List.of(map.withVoters(voters)), arguments);
        } else {
            serveMaps(
                    IntStream.range(0, count)
                            .mapToObj(n -> Group.of("g" + n, new EventMap()).withVoters(voters))
                            .toList(),
                    arguments);
        }
    }

    /** One for each seed node. */
    static List<String> voters(String[] arguments) {
        int nodes = arguments[3].split(",", -1).length;
        return IntStream.range(0, nodes).mapToObj(n -> "r" + n).toList();
    }

    /** Takes the node's id, its directory, its address, and the seed nodes. */
    static <C, R> ReplicaSetup<C, R> setup(Group<?, C, R> group, String[] arguments) {
        var setup =
                ReplicaSetup.of(group, Path.of(arguments[1]))
                        .withNode(arguments[0], arguments[2])
                        .withSeeds(arguments[3].split(",", -1));
        return Boolean.getBoolean(METRICS_PROPERTY)
                ? setup.withMetrics(new SimpleMeterRegistry())
                : setup;
    }

    private static void serveEntities(Group<?, ?, ?> group, String[] arguments)
            throws IOException, InterruptedException {
        try (var host = setup(group, arguments).start();
                var http = startHttp(host)) {
            serve(host, group, new EntityLoad(group, host, arguments[0], http.urlAt(Site.HOST)));
        }
    }

    static OperatorHttp startHttp(ReplicaHost<?, ?> host) {
        return OperatorHttp.start(host, HttpListening.at(Site.HOST, 0).withToken(Token.of(TOKEN)));
    }

    private static void serveMaps(
            List<? extends Group<?, EventMap.Command, EventMap.Reply>> groups, String[] arguments)
            throws IOException, InterruptedException {
        var setup = setup(groups.get(0), arguments);
        for (var each : groups.subList(1, groups.size())) setup = setup.withGroup(each);
        try (var host = setup.start()) {
            serve(host, groups.get(0), new MapLoad(groups, host));
        }
    }

    static void serve(ReplicaHost<?, ?> host, Group<?, ?, ?> group, Requests load)
            throws IOException, InterruptedException {
        serve(
                words ->
                        switch (words[0]) {
                            case "ready" -> host.readiness().toCompletableFuture().join().ready();
                            case "leaders" -> leaders(host, group);
                            default -> load.respond(words);
                        });
    }

    /** Returns at the end of the input. */
    static void serve(Requests requests) throws IOException, InterruptedException {
        BufferedReader input =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            System.out.println(RESULT + requests.respond(line.split(" ", -1)));
        }
    }

    /** For each partition. Without partitions, the one leader stands for all of them. */
    private static String leaders(ReplicaHost<?, ?> host, Group<?, ?, ?> group) {
        if (group.partitions() == 0) {
            var status = host.group().thenCompose(GroupHandle::status).toCompletableFuture().join();
            return String.join(
                    " ", Collections.nCopies(MapLoad.PARTITIONS, status.leader().orElse("-")));
        }
        return host.partitioned(group).cluster().toCompletableFuture().join().stream()
                .map(partition -> partition.leader().map(ReplicaStatus::replica).orElse("-"))
                .collect(Collectors.joining(" "));
    }
}
