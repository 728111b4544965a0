package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.session.Decider;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.EffectsLimits;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.types.TypeReaders;
import io.ringfence.protocol.internal.values.Program;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A serving leader whose state machine takes commands such as {@code schedule a 500}, {@code cancel
 * a}, {@code publish out} and {@code send 1 100}, which sends 100 bytes to partition 1. Each
 * command and each timer has one event, which names it; {@code publish out 3 times} has three. The
 * word {@code @a} gives a command the key {@code a}.
 */
final class EffectsFixture {
    /** The third event fills an outbox. */
    private static final int OUTBOX_BYTES = 700;

    final LeaderFixture leader;
    private long requests;

    private record Machine(
            EffectsLimits limits, TypeReaders readers, Set<String> onDisk, Set<String> faulty)
            implements Decider<String> {
        @Override
        public Machine readBy(TypeReaders now) {
            return now.equals(readers) ? this : new Machine(limits, now, onDisk, faulty);
        }

        @Override
        public boolean isLoaded(String state, Payload command) {
            return !onDisk.contains(command.utf8());
        }

        @Override
        public boolean isLoaded(String state, ScheduledTimer timer) {
            return !onDisk.contains(timer.key());
        }

        /** No other release reads an event that ends with "new", or a message with "unreadable". */
        @Override
        public Optional<String> unreadable(EncodedDecision<String> decision) {
            boolean isNew =
                    decision.events().stream().anyMatch(e -> e.utf8().endsWith("new"))
                            || decision.effects().sent().stream()
                                    .anyMatch(sent -> sent.command().utf8().endsWith("unreadable"));
            return Optional.of(readers.remedy())
                    .filter(any -> isNew && !readers.shapes().isEmpty());
        }

        @Override
        public EncodedDecision<String> decide(String state, Entry command, int version) {
            String text = ((Content.Command) command.content()).payload().utf8();
            return decision(text, faulty.contains(text) ? "fail" : text, command.stampMillis());
        }

        @Override
        public EncodedDecision<String> onTimer(
                String state, String key, EntryId id, long stampMillis, int version) {
            String command =
                    key.startsWith("again") ? "schedule " + key + " 0" : key.replace('-', ' ');
            return decision("timer " + key, command, stampMillis);
        }

        @Override
        public Optional<String> keyOf(Payload command) {
            return Stream.of(command.utf8().split(" ", -1))
                    .filter(word -> word.startsWith("@"))
                    .map(word -> word.substring(1))
                    .findFirst();
        }

        /** Schedules two timers for an hour later. */
        private static EncodedDecision<String> split(String event, long nowMillis) {
            long at = nowMillis + 3_600_000;
            List<ScheduledTimer> two =
                    List.of(new ScheduledTimer("left", at), new ScheduledTimer("right", at));
            EntryEffects effects = EntryEffects.of(List.of(), two, List.of());
            return new EncodedDecision<>(
                    List.of(Payload.utf8(event)),
                    Payload.EMPTY,
                    Optional.empty(),
                    "",
                    List.of(),
                    effects);
        }

        private static EncodedDecision<String> decision(
                String event, String command, long nowMillis) {
            String[] words = command.split(" ", -1);
            if (words[0].equals("split")) return split(event, nowMillis);
            if (words[0].equals("fail")) return EncodedDecision.refused("it fails", "");
            if (words[0].equals("unknown")) {
                return EncodedDecision.awaitingUpgrade("it is unknown", "");
            }
            EntryEffects effects =
                    EntryEffects.of(
                            words[0].equals("cancel") ? List.of(words[1]) : List.of(),
                            words[0].equals("schedule")
                                    ? List.of(
                                            new ScheduledTimer(
                                                    words[1], nowMillis + Long.parseLong(words[2])))
                                    : List.of(),
                            words[0].equals("publish") ? List.of(words[1]) : List.of());
            if (words[0].equals("send")) {
                Payload bytes = Payload.wrap(new byte[Integer.parseInt(words[2])]);
                effects =
                        effects.sending(
                                List.of(Sent.to(Integer.parseInt(words[1]), bytes).withPair(1)));
            }
            int events = words[words.length - 1].equals("times") ? Integer.parseInt(words[2]) : 1;
            return new EncodedDecision<>(
                    Collections.nCopies(events, Payload.utf8(event)),
                    Payload.EMPTY,
                    Optional.empty(),
                    command,
                    List.of(),
                    effects);
        }

        @Override
        public Growth declaredGrowth(Payload command) {
            if (command.utf8().endsWith(" harmless")) return Growth.NONE;
            return command.utf8().endsWith(" harmful") ? Growth.GROWS : Growth.UNKNOWN;
        }

        /** The state is the last command, which may name its growth. */
        @Override
        public Growth growth(String before, String after) {
            for (Growth each : Growth.values()) if (after.contains(each.name())) return each;
            return Growth.NONE;
        }
    }

    static DecidingState<String> state() {
        return state(EffectsLimits.ofOutbox(OUTBOX_BYTES), Feature.OLDEST_FORMAT);
    }

    private static DecidingState<String> state(EffectsLimits limits, int format) {
        return new DecidingState<>(
                new Machine(limits, TypeReaders.NONE, new TreeSet<>(), new TreeSet<>()),
                "",
                Sessions.NONE,
                format,
                PendingEffects.NONE,
                0);
    }

    EffectsFixture() {
        this(Program.OLDEST, state());
    }

    EffectsFixture(EffectsLimits limits) {
        this(Program.OLDEST, state(limits, Feature.OLDEST_FORMAT));
    }

    /** A leader that has activated that release. */
    static EffectsFixture running(Program all) {
        return running(all, EffectsLimits.ofOutbox(4_000));
    }

    static EffectsFixture running(Program all, EffectsLimits limits) {
        return new EffectsFixture(all, state(limits, all.format()));
    }

    /** A leader that has found those timers and outboxes. */
    static EffectsFixture resuming(Program all, PendingEffects found) {
        Decider<String> machine = state().machine();
        return new EffectsFixture(
                all, new DecidingState<>(machine, "", Sessions.NONE, all.format(), found, 0));
    }

    EffectsFixture(Program all, DecidingState<?> state) {
        leader = LeaderFixture.fencingWithEvents("1/1 1/2 1/3");
        for (ReplicaId each : List.of(R1, R2, R3)) leader.opened(asVoter(each), "1/3", all);
        commit();
        leader.on(new MachineMessage.StateTaken(id("5/4"), state)).after(1);
        commit();
    }

    /** All replicas store what the leader has appended. */
    EffectsFixture commit() {
        long last = leader.lastIndex();
        leader.acknowledged(R1, last).acknowledged(R2, last).acknowledged(R3, last);
        return this;
    }

    EffectsFixture submit(String... commands) {
        for (String command : commands) {
            leader.on(new Local.Propose(++requests, Payload.utf8(command)));
        }
        return this;
    }

    EffectsFixture acknowledge(String outbox, EventId upTo, String command) {
        leader.on(
                new MachineMessage.Acknowledge(
                        ++requests,
                        new Acknowledgement(outbox, upTo),
                        Optional.of(command).filter(c -> !c.isEmpty()).map(Payload::utf8)));
        return this;
    }

    EffectsFixture send(Acknowledgement acknowledgement) {
        return send(acknowledgement, Optional.empty());
    }

    EffectsFixture send(Acknowledgement acknowledgement, Optional<Payload> command) {
        leader.on(new MachineMessage.Acknowledge(++requests, acknowledgement, command));
        return this;
    }

    EffectsFixture submit(String command, Metadata metadata) {
        leader.on(new Local.Propose(++requests, Payload.utf8(command), Optional.empty(), metadata));
        return this;
    }

    /** Lets that time pass, with replicas that respond. */
    EffectsFixture after(long millis) {
        for (long left = millis; left > 0; left -= 500) {
            commit();
            leader.after(Math.min(left, 500));
        }
        return this;
    }

    /** The commands and timers that are not loaded. A test changes this set. */
    Set<String> onDisk() {
        return machine().onDisk();
    }

    /** The commands that are rejected. A test changes this set. */
    Set<String> faulty() {
        return machine().faulty();
    }

    private Machine machine() {
        return (Machine) LeaderCommands.deciding(leader.replication()).orElseThrow().machine();
    }

    Log log() {
        return leader.replication().log();
    }

    Entry last() {
        return log().entry(log().lastId().index());
    }

    Optional<String> refusal() {
        return ((Content.Decided) last().content()).refusal();
    }

    List<String> events() {
        List<String> events = new ArrayList<>();
        for (Entry entry : log().range(Index.of(1), log().lastId().index())) {
            if (entry.content() instanceof Content.Decided c) {
                c.events().forEach(event -> events.add(event.utf8()));
            }
        }
        return events;
    }

    List<String> fired() {
        return events().stream()
                .filter(event -> event.startsWith("timer "))
                .map(event -> event.substring(6))
                .toList();
    }

    PendingEffects pending() {
        return LeaderCommands.deciding(leader.replication()).orElseThrow().effects();
    }

    EventId oldest(String outbox) {
        return pending().outbox(outbox).oldest().orElseThrow().id();
    }

    List<Rejection> rejections() {
        return leader.actions(LeaderAction.Reject.class).stream()
                .map(LeaderAction.Reject::rejection)
                .toList();
    }
}
