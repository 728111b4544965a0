package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.TIMEOUT;
import static io.ringfence.app.recorded.Nodes.done;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.Outcome;
import io.ringfence.api.Partitioned;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePVector;

/** A state machine with partitions, messages and timers. */
final class AccountSample extends PartitionedSample<AccountSample.Command, String> {
    sealed interface Command {
        String key();
    }

    /** Notes the text once, and forwards it along the other keys. */
    record Note(String key, String text, List<String> others) implements Command {}

    record Schedule(String key, Instant at) implements Command {}

    record Read(String key) implements Command {}

    record Noted(String key, String text) {}

    record Accounts(PMap<String, List<String>> texts) {
        List<String> of(String key) {
            return texts.getOrDefault(key, List.of());
        }
    }

    AccountSample() {
        super(Group.of("accounts", new Bank()));
    }

    @Override
    public void record(ReplicaHost<?, ?> host, int round) {
        done(partitions(host).submit(toAll("round" + round), TIMEOUT));
        awaitValue(host, "eve", "round" + round);
        done(partitions(host).submit(new Schedule(KEYS.get(round), SOON), TIMEOUT));
        done(partitions(host).submit(new Schedule("eve", NEVER), TIMEOUT));
    }

    private static Note toAll(String text) {
        return new Note("ann", text, KEYS.subList(1, KEYS.size()));
    }

    @Override
    public CompletionStage<Outcome<String>> submit(
            ReplicaHost<?, ?> host, int number, Duration within) {
        return partitions(host).submit(toAll("number" + number), within);
    }

    @Override
    public void awaitMessages(ReplicaHost<?, ?> host, int number) {
        awaitValue(host, "eve", "number" + number);
    }

    @Override
    String read(ReplicaHost<?, ?> host, String key, Consistency consistency) {
        return done(partitions(host).query(new Read(key), consistency, TIMEOUT));
    }

    static final class Bank implements Partitioned<Accounts, Command, Noted, String> {
        @Override
        public String key(Command command) {
            return command.key();
        }

        @Override
        public Accounts empty() {
            return new Accounts(HashTreePMap.empty());
        }

        @Override
        public Decision<Noted, String> decide(Accounts all, Context context, Command command) {
            if (command instanceof Schedule timer) {
                return Decision.schedule(timer.key(), timer.at()).reply("scheduled");
            }
            if (!(command instanceof Note note)) {
                return Decision.reply(all.of(command.key()).toString());
            }
            // Only the first key ignores a repetition, so a repeated message would show.
            if (note.key().equals("ann") && all.of("ann").contains(note.text())) {
                return Decision.reply("known");
            }
            List<String> others = note.others();
            Effects effects =
                    others.isEmpty()
                            ? Effects.NONE
                            : send(
                                    new Note(
                                            others.get(0),
                                            note.text(),
                                            List.copyOf(others.subList(1, others.size()))));
            return effects.persist(new Noted(note.key(), note.text()), "noted");
        }

        @Override
        public Decision<Noted, String> onTimer(Accounts all, Context context, String key) {
            return Decision.persist(new Noted(key, "fired"), "fired");
        }

        @Override
        public Accounts apply(Accounts all, Noted event) {
            var texts = TreePVector.from(all.of(event.key())).plus(event.text());
            return new Accounts(all.texts().plus(event.key(), texts));
        }
    }
}
