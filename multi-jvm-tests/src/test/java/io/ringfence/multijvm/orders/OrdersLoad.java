package io.ringfence.multijvm.orders;

import static io.ringfence.multijvm.orders.Command.DISTANT;
import static io.ringfence.multijvm.orders.OrdersCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

/**
 * The clients of the service, which keep the model up to date. They send each command to any node,
 * also to one that is about to be killed. A customer has one client.
 */
final class OrdersLoad implements AutoCloseable {
    /** How the id of a large order ends. */
    static final String LARGE_ORDER = "-0";

    /** A text of a large entity has 1 to 4 KB, depending on its client. */
    private static final int CUSTOMER_TEXTS = 100;

    private static final int ORDER_TEXTS = 20;
    private static final int FULL = 507;
    private static final int AWAITS_UPGRADE = 501;
    private static final int FAILED = 409;
    private static final int CLIENTS = 4;
    private static final int COMMANDS_PER_CUSTOMER = 8;
    private static final int MORE = 60;
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final TestCluster cluster;
    private final OrdersCluster nodes;
    private final List<Client> clients = new ArrayList<>();
    private final Workers workers = new Workers();
    private final ReadWriteLock gate = new ReentrantReadWriteLock(true);
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong repeats = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private final Map<Integer, Long> rejections = new ConcurrentHashMap<>();
    private volatile OrdersModel model = new OrdersModel();

    /** The release whose names the clients use. */
    private volatile int release;

    /** After a rollback, the entities of customers below this number may have later names. */
    private volatile long earlierThan;

    /** Then each of them has later names; otherwise only those who have used one. */
    private volatile boolean migrationUndone;

    private final Set<String> usedLaterNames = ConcurrentHashMap.newKeySet();

    /** Those with later names who got a command since. Their messages and timers may wait. */
    private final Set<String> waiting = ConcurrentHashMap.newKeySet();

    OrdersLoad(TestCluster cluster, OrdersCluster nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
    }

    OrdersModel model() {
        return model;
    }

    /** Expects what a backup contains. */
    void restore(OrdersModel saved) {
        model = saved.copy();
    }

    void use(int later) {
        release = Math.max(release, later);
    }

    /** The latest release that any node has run. */
    int release() {
        return release;
    }

    void beginRollback(Change undone) {
        migrationUndone = undone == Change.MIGRATION;
        earlierThan = Long.MAX_VALUE;
    }

    /** No node runs the later release any more. */
    void completeRollback() {
        earlierThan = numbers.get() + 1;
    }

    void rollForward() {
        earlierThan = 0;
        waiting.clear();
    }

    /** Whether the model knows what the customer's entities must contain. */
    boolean isSettled(String customer) {
        return !waiting.contains(customer) && !model.isUnknown(customer);
    }

    void start(long seed) {
        for (int n = 0; n < CLIENTS; n++) {
            clients.add(new Client(new SplittableRandom(seed * CLIENTS + n), (n + 1) * 1_000));
        }
        clients.forEach(Client::createLargeEntities);
        workers.start(
                CLIENTS,
                INTERVAL,
                (client, turn) -> with(gate.readLock(), () -> clients.get(client).take(turn)));
    }

    /**
     * Repeats notes of any age at each node, and tries a key with another note. The clients must be
     * held.
     */
    void repeatKeys() {
        for (Client client : clients) {
            NODES.forEach(node -> offer(node, client.earlierNote()));
            Command note = client.earlierNote();
            if (model.remembers(note)) misuseKey(note);
        }
    }

    private void misuseKey(Command note) {
        Command other = Command.note(note.id(), note.key().orElseThrow(), List.of("other"), 1);
        cluster.await(
                other + " is rejected",
                () -> {
                    Answer<JsonNode> answer = nodes.submit(nodes.gateway().replica(), other);
                    assertThat(answer.isDone()).as("%s: %s", other, answer).isFalse();
                    return answer.isRejected(FAILED) || answer.isRejected(AWAITS_UPGRADE);
                });
    }

    /** Its first customer is large, and has a large order. */
    private final class Client {
        private final SplittableRandom random;
        private final int largeTextBytes;
        private final String large = "c" + numbers.incrementAndGet();
        private final List<String> customers = new ArrayList<>(List.of(large));

        /** All that it has drawn, also those that were rejected, or that a restore has lost. */
        private final List<Command> notes = new ArrayList<>();

        Client(SplittableRandom random, int largeTextBytes) {
            this.random = random;
            this.largeTextBytes = largeTextBytes;
        }

        void createLargeEntities() {
            String order = large + LARGE_ORDER;
            complete(Command.register(large, "Large", false));
            complete(Command.place(order, "Large Street", 100, DISTANT));
            complete(Command.pay(order));
            complete(note(order, ORDER_TEXTS, largeTextBytes));
            // All its texts would not fit into one command.
            for (int n = 0; n < 2; n++) complete(note(large, CUSTOMER_TEXTS / 2, largeTextBytes));
        }

        void take(int turn) {
            if (turn % COMMANDS_PER_CUSTOMER == 0) customers.add("c" + numbers.incrementAndGet());
            int last = customers.size() - 1;
            String customer =
                    customers.get(random.nextInt(8) == 0 ? random.nextInt(last + 1) : last);
            Command command =
                    switch (random.nextInt(16)) {
                        case 0 ->
                                note(
                                        random.nextInt(3) == 0 ? large + LARGE_ORDER : large,
                                        1,
                                        largeTextBytes);
                        case 1 -> earlierNote();
                        case 2, 3 -> smallNote(customer);
                        default -> draw(customer);
                    };
            offer(NODES.get(random.nextInt(NODES.size())), command);
        }

        Command earlierNote() {
            return notes.get(random.nextInt(notes.size()));
        }

        private Command smallNote(String customer) {
            List<String> open = model.openOrders(customer);
            return note(open.isEmpty() ? customer : open.get(random.nextInt(open.size())), 1, 16);
        }

        /** Other clients use the same keys for their entities. */
        private Command note(String id, int count, int textBytes) {
            List<String> texts = Stream.generate(() -> text(textBytes)).limit(count).toList();
            int kept = id.equals(Command.customerOf(id)) ? CUSTOMER_TEXTS : ORDER_TEXTS;
            Command note = Command.note(id, "key-" + notes.size(), texts, kept);
            notes.add(note);
            return note;
        }

        private String text(int length) {
            byte[] bytes = new byte[length / 2];
            random.nextBytes(bytes);
            return HexFormat.of().formatHex(bytes);
        }

        private Command draw(String customer) {
            boolean isNew = model.state("customer/" + customer).isEmpty();
            boolean phones = nodes.has(release, Change.FIELD);
            int choice = random.nextInt(12);
            if (isNew || choice == 0) {
                return Command.register(customer, "Name " + choice, phones && choice % 4 == 0);
            }
            String id = customer + "-" + numbers.incrementAndGet();
            Duration due = random.nextInt(3) > 0 ? DISTANT : Duration.ofSeconds(random.nextInt(4));
            if (choice == 1 && nodes.has(release, Change.KIND)) return Command.grant(id, due);
            List<String> open = model.openOrders(customer);
            if (open.isEmpty() || choice < 7) {
                return Command.place(id, "Street " + id, 1 + random.nextInt(100_000), due);
            }
            String order = open.get(random.nextInt(open.size()));
            if (choice == 7) return Command.extend(order, DISTANT.plusMinutes(numbers.get()));
            return choice == 8 ? Command.cancel(order) : Command.pay(order);
        }
    }

    /** Sends the command once, unless its customer has one with an unknown outcome. */
    private void offer(String node, Command command) {
        String customer = command.customer();
        if (model.isUnknown(customer)) return;
        if (command.hasLaterName()) usedLaterNames.add(customer);
        boolean earlier = Long.parseLong(customer.substring(1)) < earlierThan;
        if (earlier && (migrationUndone || usedLaterNames.contains(customer))) {
            waiting.add(customer);
        }
        if (send(node, command)) return;
        if (command.hasLaterName() || waiting.contains(customer)) {
            rejections.merge(AWAITS_UPGRADE, 1L, Long::sum);
        } else {
            throw new AssertionError("nothing is new in it, but it waits: " + command);
        }
    }

    /** Returns false if the command needs another release. */
    private boolean send(String node, Command command) {
        Answer<JsonNode> answer = nodes.submit(node, command);
        assertThat(answer.isRejected(FAILED)).as("%s: %s", command, answer).isFalse();
        if (answer.isRejected(AWAITS_UPGRADE)) return false;
        if (answer instanceof Answer.Rejected<JsonNode> rejected) {
            rejections.merge(rejected.status(), 1L, Long::sum);
        } else if (answer.isDone()) {
            if (command.key().isPresent() && model.remembers(command)) repeats.incrementAndGet();
            assertThat(answer.done().required("detail").asText())
                    .as("the reply of %s to %s", node, command)
                    .isEqualTo(String.valueOf(model.apply(command)));
            acknowledged.incrementAndGet();
        } else {
            model.mayHaveApplied(command);
            unknown.incrementAndGet();
        }
        return true;
    }

    /** Repeats the command until it is applied, or turns out to need another release. */
    void complete(Command command) {
        model.mayHaveApplied(command);
        Await.until(
                command + " has an outcome",
                TestCluster.FORMING,
                () ->
                        !send(nodes.gateway().replica(), command)
                                || !model.isUnknown(command.customer()),
                cluster::describe);
    }

    /** Waits until the clients have had further commands acknowledged. */
    void awaitMore() {
        workers.awaitMore(cluster, MORE, TestCluster.FORMING, acknowledged::get);
    }

    long rejectedAsFull() {
        return rejections.getOrDefault(FULL, 0L);
    }

    /** Runs the work while no client has a command in flight. */
    void held(Runnable work) {
        with(
                gate.writeLock(),
                () -> {
                    workers.check();
                    work.run();
                });
    }

    private static void with(Lock lock, Runnable work) {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public String toString() {
        return "%s commands acknowledged, %s repeated keys, %s unknown, rejected by status %s"
                .formatted(acknowledged, repeats, unknown, rejections);
    }

    @Override
    public void close() {
        workers.close();
    }
}
