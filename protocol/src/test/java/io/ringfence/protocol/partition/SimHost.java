package io.ringfence.protocol.partition;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.MembershipMessage;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.partition.HostingRules.Evidence;
import io.ringfence.protocol.partition.HostingRules.Held;
import io.ringfence.protocol.partition.SimLeadership.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One simulated node. It carries out {@link HostingRules} and {@link MoveRules}, as a node does.
 */
final class SimHost {
    static final long TICK_MILLIS = 100;
    static final long TIMEOUT_MILLIS = 1_000;

    final SimWorld world;
    final String name;
    final SortedMap<Integer, SimReplica.Disk> disks = new TreeMap<>();
    final SortedMap<Integer, SimReplica> replicas = new TreeMap<>();

    /** The nodes that this one takes to be reachable. */
    Set<String> up = Set.of();

    boolean running;
    boolean isolated;
    boolean crashesInWrite;
    long pausedUntilMillis;

    private final String zone;
    private final Layout layout;
    private final Map<Integer, Held> held = new HashMap<>();
    private final Map<Integer, SimCourier> couriers = new HashMap<>();
    private final Set<String> busy = new HashSet<>();
    private Placement copy = Placement.EMPTY;
    private long staleUntilMillis;
    private int life;

    SimHost(SimWorld world, String name, String zone, Layout layout) {
        this.world = world;
        this.name = name;
        this.zone = zone;
        this.layout = layout;
    }

    /** The node has that copy of the table for a while. */
    void start(Placement stale) {
        if (running) return;
        running = true;
        life++;
        copy = stale;
        staleUntilMillis = world.nowMillis + world.chance.nextInt(6_000);
        disks.keySet().forEach(p -> held.put(p, Held.STORED));
        later(world.chance.nextInt((int) TICK_MILLIS), this::tick);
    }

    void crash() {
        if (running) world.count("crashes");
        running = false;
        crashesInWrite = false;
        life++;
        Stream.of(replicas, held, couriers).forEach(Map::clear);
        busy.clear();
    }

    /** The action waits during a pause, and is dropped if the process has ended. */
    void later(long millis, Runnable action) {
        int of = life;
        world.after(
                millis,
                () -> {
                    if (of != life || !running) return;
                    if (world.nowMillis < pausedUntilMillis) {
                        later(pausedUntilMillis - world.nowMillis, action);
                    } else action.run();
                });
    }

    /** Passes on the first outcome, or nothing after the timeout. */
    <T> Consumer<Optional<T>> once(long timeoutMillis, Consumer<Optional<T>> outcome) {
        int of = life;
        AtomicBoolean over = new AtomicBoolean();
        Consumer<Optional<T>> first =
                result -> {
                    if (of == life && !over.getAndSet(true)) later(0, () -> outcome.accept(result));
                };
        later(timeoutMillis, () -> first.accept(Optional.empty()));
        return first;
    }

    /** Sends a request to any node that takes itself for the leader of the partition. */
    void call(int partition, LongFunction<Message> request, Consumer<Optional<Result>> outcome) {
        Consumer<Optional<Result>> first = once(TIMEOUT_MILLIS, outcome);
        List<SimHost> leading =
                world.hosts.values().stream().filter(host -> host.leads(partition)).toList();
        if (leading.isEmpty()) return;
        SimHost to = world.any(leading);
        world.send(
                this,
                to,
                () -> {
                    if (!to.leads(partition)) return;
                    to.replicas
                            .get(partition)
                            .leadership
                            .request(
                                    request,
                                    result ->
                                            world.send(
                                                    to,
                                                    this,
                                                    () -> first.accept(Optional.of(result))));
                });
    }

    boolean leads(int partition) {
        return replicas.containsKey(partition)
                && replicas.get(partition).leadership.fence().isPresent();
    }

    Optional<Row> row(int partition) {
        return copy.rows().isEmpty() ? Optional.empty() : Optional.of(copy.rows().get(partition));
    }

    Placement copy() {
        return copy;
    }

    private void tick() {
        later(TICK_MILLIS, this::tick);
        if (world.nowMillis >= staleUntilMillis && !isolated && world.table.serves()) {
            copy = world.table.now();
        }
        up =
                world.hosts.values().stream()
                        .filter(this::reaches)
                        .map(host -> host.name)
                        .collect(Collectors.toSet());
        if (!copy.knows(name, zone, layout)) {
            submit("registering", new PlacementChange.Register(name, zone, layout));
        }
        for (int p = 0; p < copy.rows().size() && running; p++) {
            if (!busy.contains("hosting " + p)) step(p, copy.rows().get(p), Optional.empty());
        }
        for (SimReplica replica : List.copyOf(replicas.values())) {
            replica.tick(
                    new Local.Tick(
                            world.nowMillis, 1_000_000 + world.nowMillis, world.chance.nextLong()));
            if (replica.isRunning()) {
                replica.leadership
                        .fence()
                        .filter(fence -> fence.index().value() <= replica.applied)
                        .ifPresent(fence -> lead(replica, fence));
            }
        }
    }

    private boolean reaches(SimHost other) {
        return other.running
                && world.nowMillis >= other.pausedUntilMillis
                && !world.cut.contains(List.of(other.name, name));
    }

    void submit(String subject, PlacementChange change) {
        if (busy.add(subject)) world.table.submit(this, change, outcome -> busy.remove(subject));
    }

    private void step(int p, Row row, Optional<Evidence> evidence) {
        switch (world.rules
                .hosting()
                .next(row, name, held.getOrDefault(p, Held.NOTHING), evidence)) {
            case NONE -> {}
            case CONFIRM -> confirm(p);
            case START_JOINER -> run(p, Roster.joining("p" + p), Held.JOINER);
            case START_FOUNDER ->
                    run(p, Roster.of("p" + p, row.nodes().toArray(String[]::new)), Held.FOUNDER);
            case STOP -> stop(p, Held.STORED);
            case RETIRE -> stop(p, Held.RETIRED);
            case DELETE -> {
                held.remove(p);
                world.books.get(p).onDeleted(disks.remove(p).state);
                world.count("replicas deleted");
            }
        }
    }

    private void confirm(int p) {
        busy.add("hosting " + p);
        world.table.submit(
                this,
                new PlacementChange.Read(),
                read -> {
                    Row row = read.orElse(copy).rows().get(p);
                    Consumer<Optional<Result>> next =
                            said -> {
                                busy.remove("hosting " + p);
                                step(
                                        p,
                                        row,
                                        Optional.of(
                                                new Evidence(
                                                        read.isPresent(),
                                                        said.map(
                                                                result ->
                                                                        result.members()
                                                                                .members()))));
                            };
                    if (read.isPresent() && !row.involves(name)) call(p, Local.Read::new, next);
                    else next.accept(Optional.empty());
                });
    }

    private void run(int p, Roster roster, Held as) {
        held.put(p, as);
        replicas.put(
                p,
                new SimReplica(
                        this,
                        p,
                        roster,
                        disks.computeIfAbsent(p, any -> new SimReplica.Disk(name))));
        replicas.get(p).start();
    }

    private void stop(int p, Held as) {
        held.put(p, as);
        replicas.remove(p);
        couriers.remove(p);
    }

    private void lead(SimReplica replica, EntryId fence) {
        int p = replica.partition;
        couriers.compute(
                        p,
                        (any, old) ->
                                old != null && old.fence.equals(fence)
                                        ? old
                                        : new SimCourier(replica, fence))
                .advance();
        Row row = row(p).orElse(null);
        if (row == null || !leads(p) || busy.contains("leading " + p)) return;
        Optional<PlacementChange> report =
                MoveRules.report(
                        p,
                        row,
                        replica.members(replica.applied).members(),
                        fence.epoch().value(),
                        replica.applied);
        if (report.isPresent()) submit("leading " + p, report.get());
        else if (MoveRules.change(copy, row, replica.latestMembers()).isPresent()) change(p);
        else {
            MoveRules.leader(copy, row, up)
                    .filter(node -> !node.equals(name))
                    .ifPresent(node -> replica.leadership.yieldTo(ReplicaId.of(node)));
        }
    }

    private void change(int p) {
        busy.add("leading " + p);
        call(
                p,
                Local.Read::new,
                said ->
                        world.table.submit(
                                this, new PlacementChange.Read(), read -> change(p, said, read)));
    }

    private void change(int p, Optional<Result> said, Optional<Placement> read) {
        Optional<MemberChange> change =
                said.isPresent() && read.isPresent()
                        ? MoveRules.change(
                                read.get(),
                                read.get().rows().get(p),
                                said.get().members().members())
                        : Optional.empty();
        if (change.isEmpty()) {
            busy.remove("leading " + p);
            return;
        }
        Optional<EntryId> ifAt = Optional.of(said.get().members().at());
        call(
                p,
                request -> new MembershipMessage.ChangeMembers(request, change.get(), ifAt),
                done -> busy.remove("leading " + p));
    }
}
