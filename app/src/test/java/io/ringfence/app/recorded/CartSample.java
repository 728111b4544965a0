package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.TIMEOUT;
import static io.ringfence.app.recorded.Nodes.await;
import static io.ringfence.app.recorded.Nodes.done;
import static io.ringfence.app.recorded.Nodes.join;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.Outcome;
import io.ringfence.app.recorded.Book.Line;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.OutboxStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Entities with messages, timers, waiting events, dead letters and a deletion. */
final class CartSample extends PartitionedSample<Object, Object> {
    private final Mailbox mailbox = new Mailbox();

    sealed interface Command {
        String key();
    }

    /** Adds the line once, and sends it to the other carts. */
    record Add(String key, Line line, List<String> others) implements Command {}

    record Publish(String key, String outbox, String text) implements Command {}

    record Schedule(String key, String timer, Instant at) implements Command {}

    record Delete(String key) implements Command {}

    record Added(Line line) {}

    @SuppressWarnings("unchecked") // a group of entities takes the commands of all its kinds
    CartSample() {
        super((Group<?, Object, Object>) Group.of("carts", new Cart()));
    }

    @Override
    public ReplicaSetup<?, ?> withHandlers(ReplicaSetup<?, ?> setup) {
        EntityOutbox.Handler<Added> handler =
                (key, next) -> {
                    mailbox.receive(next, next.event().line().name() + " of " + key);
                    return Optional.empty();
                };
        return setup.withOutbox(
                        group(), EntityOutbox.each("mail", Added.class, Mailbox.POLICY, handler))
                .withOutbox(
                        group(), EntityOutbox.each("hooks", Added.class, Mailbox.POLICY, handler));
    }

    private EntityClient<Book, Command, Integer> carts(ReplicaHost<?, ?> host) {
        return host.entities(group(), Cart.class);
    }

    @Override
    public void record(ReplicaHost<?, ?> host, int round) {
        mailbox.giveUp();
        String key = KEYS.get(round);
        done(carts(host).submit(toAll(Line.of("round" + round, round)), TIMEOUT));
        for (String each : KEYS) awaitValue(host, each, "round" + round);
        for (Command command :
                List.of(
                        new Schedule(key, "soon", SOON),
                        new Schedule(key, "never", NEVER),
                        new Schedule("eve", "deleted", SOON),
                        new Delete("eve"),
                        new Publish(key, "hooks", "sent" + round),
                        new Publish(key, "hooks", "dead" + round),
                        new Publish(key, "mail", "waiting" + round))) {
            done(carts(host).submit(command, Map.of("user", "ann"), TIMEOUT));
        }
        await("a dead letter", () -> outboxes(host), all -> Mailbox.deadLetters(all) > round);
    }

    private static Add toAll(Line line) {
        return new Add("ann", line, KEYS.subList(1, KEYS.size()));
    }

    @Override
    public CompletionStage<Outcome<Integer>> submit(
            ReplicaHost<?, ?> host, int number, Duration within) {
        return carts(host).submit(toAll(Line.of("number" + number, number)), within);
    }

    @Override
    public void awaitMessages(ReplicaHost<?, ?> host, int number) {
        for (String each : KEYS) awaitValue(host, each, "number" + number);
    }

    @Override
    String read(ReplicaHost<?, ?> host, String key, Consistency consistency) {
        Book book = done(carts(host).state(key, consistency, TIMEOUT));
        return book.show() + " in the order " + book.linked().keySet() + book.linkedSet();
    }

    private List<OutboxStatus> outboxes(ReplicaHost<?, ?> host) {
        return join(partitions(host).outboxes(TIMEOUT)).stream()
                .flatMap(each -> Nodes.result(each).stream())
                .toList();
    }

    @Override
    public List<String> deliver(ReplicaHost<?, ?> host) {
        return mailbox.open(
                () -> join(partitions(host).retryDeadLetters("hooks", TIMEOUT)),
                () -> outboxes(host));
    }

    static final class Cart implements Entity<Book, Command, Added, Integer> {
        @Override
        public String name() {
            return "cart";
        }

        @Override
        public String key(Command command) {
            return command.key();
        }

        @Override
        public Book empty() {
            return Book.EMPTY;
        }

        @Override
        public Decision<Added, Integer> decide(Book book, Context context, Command command) {
            if (command instanceof Schedule timer) {
                return Decision.schedule(timer.timer(), timer.at()).reply(0);
            }
            if (command instanceof Publish event) {
                return Decision.publish(event.outbox())
                        .persist(new Added(Line.of(event.text(), 1)), 0);
            }
            if (!(command instanceof Add add)) return delete().reply(0);
            // Only the sender ignores a repetition, so a repeated message would show.
            if (!add.others().isEmpty() && book.lines().contains(add.line())) {
                return Decision.reply(0);
            }
            Effects effects = Effects.NONE;
            for (String other : add.others()) {
                effects = effects.send(new Add(other, add.line(), List.of()));
            }
            return effects.persist(new Added(add.line()), book.lines().size());
        }

        @Override
        public Decision<Added, Integer> onTimer(
                Book book, Context context, String key, String timer) {
            return Decision.persist(new Added(Line.of("fired " + timer, 0)), 0);
        }

        @Override
        public Book apply(Book book, Added event) {
            return book.plus(event.line());
        }
    }
}
