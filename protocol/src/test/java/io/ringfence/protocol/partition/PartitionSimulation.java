package io.ringfence.protocol.partition;

import static io.ringfence.protocol.partition.SimWorld.require;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.message.Local;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One run: 64 partitions on 24 nodes in four zones, of which four nodes join later. Clients make
 * the partitions send messages, an operator drains nodes, and faults hit all of that. Then the
 * faults end, and the cluster has to come to rest, also after another blackout.
 */
final class PartitionSimulation {
    private static final int PARTITIONS = 64;
    private static final int NODES = 24;
    private static final int INITIAL = 20;
    private static final int FAULTY_SECONDS = 30;
    private static final int HEALING_SECONDS_MAX = 180;

    private final SimWorld world;
    private final List<SimHost> hosts;

    /** The node that is gone for good, if any. */
    private Optional<SimHost> dead = Optional.empty();

    private boolean faulty = true;

    PartitionSimulation(long seed, SimWorld.Rules rules) {
        this.world = new SimWorld(seed, PARTITIONS, rules);
        List<String> names = IntStream.range(0, NODES).mapToObj(n -> "r" + (10 + n)).toList();
        Layout layout = new Layout(PARTITIONS, names.subList(0, INITIAL), new TreeMap<>(), "");
        for (int n = 0; n < NODES; n++) {
            world.hosts.put(names.get(n), new SimHost(world, names.get(n), "z" + n % 4, layout));
        }
        this.hosts = List.copyOf(world.hosts.values());
    }

    /** Returns how often each kind of event has happened. */
    SortedMap<String, Long> run() {
        hosts.subList(0, INITIAL).forEach(host -> host.start(Placement.EMPTY));
        hosts.subList(INITIAL, NODES)
                .forEach(
                        host ->
                                world.after(
                                        world.chance.nextInt(20_000),
                                        () -> host.start(Placement.EMPTY)));
        world.lossPercent = 1 + world.chance.nextInt(3);
        every(10, this::command);
        every(200, this::plan);
        every(400, this::fault);
        every(500, this::operate);
        world.after(12_000, this::emptyFirstRow);
        world.after(20_000, this::loseDisk);
        world.after(24_000, this::blackout);
        world.runFor(FAULTY_SECONDS * 1_000L);
        heal();
        awaitRest();
        blackout();
        awaitRest();
        world.counts.put(
                "messages",
                world.books.stream()
                        .flatMap(book -> book.latest().state().stream())
                        .mapToLong(n -> n)
                        .sum());
        return world.counts;
    }

    private void awaitRest() {
        for (int second = 0; unrest().isPresent(); second++) {
            require(second < HEALING_SECONDS_MAX, "a healed cluster comes to rest", unrest().get());
            world.runFor(1_000);
        }
    }

    private void every(long millis, Runnable action) {
        world.after(
                millis,
                () -> {
                    action.run();
                    every(millis, action);
                });
    }

    /** Few pairs are busy, so that they have batches and back pressure. */
    private void command() {
        SimHost client = world.any(hosts);
        if (!faulty || !client.running) return;
        int from = world.chance.nextInt(world.chance.nextBoolean() ? 4 : PARTITIONS);
        int to = (from + 7 * world.chance.nextInt(3)) % PARTITIONS;
        client.call(
                from,
                request -> new Local.Propose(request, Payload.utf8("to " + to)),
                outcome -> {});
    }

    /** Any node plans on what it knows, as two singletons may. */
    private void plan() {
        SimHost host = world.any(hosts);
        if (!host.running) return;
        Set<String> lost = new TreeSet<>(world.hosts.keySet());
        lost.removeIf(node -> host.up.contains(node) || world.chance.nextInt(4) > 0);
        new Planner(host.copy(), host.up, lost, (node, p) -> true)
                .next()
                .ifPresent(change -> host.submit("planning", change));
    }

    /** Drains a node for a moment, which cancels the moves to it, and then those away from it. */
    private void operate() {
        Placement table = world.table.now();
        if (!faulty || table.rows().isEmpty() || !world.table.serves()) return;
        List<String> targets =
                table.rows().stream()
                        .flatMap(row -> row.move().stream())
                        .map(Row.Move::to)
                        .toList();
        String node =
                world.any(
                        targets.isEmpty() || world.chance.nextBoolean()
                                ? List.copyOf(table.nodes().keySet())
                                : targets);
        if (table.isDraining(node)) return;
        drain(node, true);
        world.after(world.chance.nextInt(2_000), () -> drain(node, isGivenUp(node)));
    }

    private void drain(String node, boolean draining) {
        if (world.table.now().nodes().containsKey(node)) {
            world.table.apply(new PlacementChange.Drain(node, draining));
        }
    }

    private boolean isGivenUp(String node) {
        List<Row> first = world.table.firstRows().rows();
        return dead.filter(host -> host.name.equals(node)).isPresent()
                || (world.nowMillis > 12_000 && first.get(0).nodes().contains(node));
    }

    /** Afterwards, all nodes that have bootstrapped the partition have nothing of it. */
    private void emptyFirstRow() {
        world.table.firstRows().rows().stream()
                .limit(1)
                .flatMap(row -> row.nodes().stream())
                .forEach(node -> drain(node, true));
    }

    private void fault() {
        if (!faulty) return;
        SimHost host = world.any(hosts.subList(0, world.nowMillis < 20_000 ? INITIAL : NODES));
        int millis = 200 + world.chance.nextInt(4_000);
        switch (world.chance.nextInt(8)) {
            case 0, 1 -> host.crash();
            case 2 -> host.crashesInWrite = true;
            case 3, 4 -> host.pausedUntilMillis = world.nowMillis + millis;
            case 5 -> isolate(host, true);
            case 6 ->
                    hosts.stream()
                            .filter(other -> world.chance.nextBoolean())
                            .forEach(other -> world.cut.add(List.of(host.name, other.name)));
            default -> world.table.downUntilMillis = world.nowMillis + millis / 3;
        }
        world.after(millis, () -> mend(host, world.table.anyEarlier()));
    }

    private void isolate(SimHost host, boolean isolated) {
        host.isolated = isolated;
        for (SimHost other : hosts) {
            List<List<String>> links =
                    List.of(List.of(host.name, other.name), List.of(other.name, host.name));
            if (isolated) world.cut.addAll(links);
            else links.forEach(world.cut::remove);
        }
    }

    private void mend(SimHost host, Placement stale) {
        isolate(host, false);
        host.crashesInWrite = false;
        if (!dead.equals(Optional.of(host))) host.start(stale);
    }

    /** One node loses its disk, and either comes back empty or is drained while it is dead. */
    private void loseDisk() {
        SimHost host = world.any(hosts);
        List<Row> rows = world.table.now().rows();
        if (rows.isEmpty() || !rows.stream().allMatch(Row::bootstrapped)) return;
        host.crash();
        host.disks.clear();
        world.count("disks lost");
        if (world.chance.nextBoolean()) {
            host.start(Placement.EMPTY);
        } else {
            dead = Optional.of(host);
            drain(host.name, true);
        }
    }

    private void blackout() {
        hosts.forEach(SimHost::crash);
        hosts.forEach(host -> mend(host, world.table.firstRows()));
    }

    private void heal() {
        faulty = false;
        world.lossPercent = 0;
        hosts.forEach(host -> mend(host, world.table.anyEarlier()));
    }

    /** What keeps the cluster from being at rest. */
    private Optional<String> unrest() {
        Placement table = world.table.now();
        if (table.nodes().size() < NODES) return Optional.of("not all nodes are in the table");
        for (int p = 0; p < PARTITIONS; p++) {
            Optional<String> why = unrest(table, p);
            if (why.isPresent()) {
                return Optional.of(
                        "partition "
                                + p
                                + " "
                                + why.get()
                                + ": "
                                + table.rows().get(p)
                                + ", "
                                + world.books.get(p).members());
            }
        }
        Set<String> up =
                world.hosts.keySet().stream()
                        .filter(node -> world.hosts.get(node).running)
                        .collect(Collectors.toSet());
        return new Planner(table, up, Set.of(), (node, p) -> true)
                .next()
                .map(change -> "the planner has " + change);
    }

    private Optional<String> unrest(Placement table, int p) {
        Row row = table.rows().get(p);
        SimBook book = world.books.get(p);
        if (row.move().isPresent() || row.nodes().stream().anyMatch(table::isDraining)) {
            return Optional.of("has to move");
        }
        if (book.members()
                .filter(
                        members ->
                                row.hasVoters(members.all().stream().map(ReplicaId::name).toList()))
                .isEmpty()) {
            return Optional.of("has other members than its row");
        }
        if (!row.hasVoters(
                hosts.stream()
                        .filter(host -> host.disks.containsKey(p))
                        .map(host -> host.name)
                        .toList())) {
            return Optional.of("has data on other nodes than its row");
        }
        if (table.zoneConflicts(row.nodes()) > 0) {
            return Optional.of("has two replicas in one zone");
        }
        if (!world.hosts.get(row.nodes().get(0)).leads(p)) {
            return Optional.of("is not led by its first node");
        }
        for (int to = 0; to < PARTITIONS; to++) {
            if (book.latest().state().get(to) != world.books.get(to).receivedFrom(p)) {
                return Optional.of("has messages that have not arrived at " + to);
            }
        }
        return book.latest().effects().outboxBytes() > 0
                ? Optional.of("has messages in an outbox")
                : Optional.empty();
    }
}
