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
import io.ringfence.api.EventSourced;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An event-sourced state machine with timers, waiting events and dead letters. */
final class AlarmSample extends PlainSample<AlarmSample.Command, String> {
    private static final Alarms ALARMS = new Alarms();

    private final Mailbox mailbox = new Mailbox();

    sealed interface Command {}

    record Schedule(String key, Instant at) implements Command {}

    record Cancel(String key) implements Command {}

    record Publish(String outbox, String text) implements Command {}

    record Read() implements Command {}

    record Noted(String text) {}

    /** The map keeps its order. */
    record Notes(Map<String, Integer> texts) {}

    AlarmSample() {
        super(Group.of("alarms", ALARMS));
    }

    @Override
    public ReplicaSetup<?, ?> withHandlers(ReplicaSetup<?, ?> setup) {
        Outbox.Handler<Noted, Command> handler =
                next -> {
                    mailbox.receive(next, next.event().text());
                    return Optional.empty();
                };
        return setup.withOutbox(ALARMS, Outbox.each("mail", Mailbox.POLICY, handler))
                .withOutbox(ALARMS, Outbox.each("hooks", Mailbox.POLICY, handler));
    }

    @Override
    public void record(ReplicaHost<?, ?> host, int round) {
        mailbox.giveUp();
        write(host, new Schedule("soon" + round, SOON.minusSeconds(round)));
        write(host, new Schedule("never" + round, NEVER));
        write(host, new Schedule("cancelled", SOON));
        write(host, new Cancel("cancelled"));
        write(host, new Publish("hooks", "sent" + round));
        write(host, new Publish("hooks", "dead" + round));
        done(
                handle(host)
                        .submit(
                                new Publish("mail", "waiting" + round),
                                Map.of("user", "ann"),
                                TIMEOUT));
        await("a dead letter", () -> outboxes(host), all -> Mailbox.deadLetters(all) > round);
    }

    @Override
    Command numbered(int number) {
        return new Schedule("number" + number, SOON.plusSeconds(number));
    }

    @Override
    public List<String> read(ReplicaHost<?, ?> host, Consistency consistency) {
        return List.of(done(handle(host).query(new Read(), consistency, TIMEOUT)));
    }

    private List<OutboxStatus> outboxes(ReplicaHost<?, ?> host) {
        return done(handle(host).outboxes(TIMEOUT));
    }

    @Override
    public List<String> deliver(ReplicaHost<?, ?> host) {
        return mailbox.open(
                () -> done(handle(host).retryDeadLetters("hooks", Optional.empty(), TIMEOUT)),
                () -> outboxes(host));
    }

    @Override
    public long awaitTimers(ReplicaHost<?, ?> host) {
        await(
                "the last timer",
                () -> read(host, Consistency.LINEARIZABLE).get(0),
                notes -> notes.contains("fired number2"));
        awaitAgreement(host, 3);
        return join(handle(host).status()).effects().orElseThrow().timers();
    }

    static final class Alarms implements EventSourced<Notes, Command, Noted, String> {
        @Override
        public Notes empty() {
            return new Notes(Map.of());
        }

        @Override
        public Decision<Noted, String> decide(Notes notes, Context context, Command command) {
            if (command instanceof Schedule timer) {
                return Decision.schedule(timer.key(), timer.at())
                        .persist(new Noted(timer.key()), "scheduled");
            }
            if (command instanceof Cancel timer) {
                return Decision.cancel(timer.key()).reply("cancelled");
            }
            if (command instanceof Publish event) {
                return Decision.publish(event.outbox())
                        .persist(new Noted(event.text()), "published");
            }
            return Decision.reply(notes.texts().toString());
        }

        @Override
        public Decision<Noted, String> onTimer(Notes notes, Context context, String key) {
            return Decision.persist(new Noted("fired " + key), "fired");
        }

        @Override
        public Notes apply(Notes notes, Noted event) {
            var texts = new LinkedHashMap<>(notes.texts());
            texts.merge(event.text(), 1, Integer::sum);
            return new Notes(texts);
        }
    }
}
