package io.ringfence.protocol.partition;

import static io.ringfence.protocol.partition.SimWorld.require;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.GroupId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.effects.EncodedDecision;
import io.ringfence.protocol.effects.EntryEffects;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.effects.Sent;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.replica.ReplicaState;
import io.ringfence.protocol.session.DecidingState;
import io.ringfence.protocol.session.EffectsLimits;
import io.ringfence.protocol.session.Sessions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The committed log of one partition, and the properties that it must have. The state machine
 * numbers its messages to each partition, and answers every fifth message that it receives.
 */
final class SimBook {
    static final String ONCE = "each message arrives once and in order";
    static final String FOUNDED = "a partition is bootstrapped once";
    static final String KEPT = "no voter's replica is deleted";

    private static final EffectsLimits LIMITS = EffectsLimits.ofOutbox(16 << 10);

    /** Its state is the number of messages sent to each partition. */
    private record Numbering(int partition) implements DecidingState.Decider<List<Integer>> {
        @Override
        public EncodedDecision<List<Integer>> decide(
                List<Integer> sent, Entry command, int version, int format) {
            Payload payload = ((Content.Command) command.content()).payload();
            String[] words = payload.utf8().split(" ", -1);
            int other = Integer.parseInt(words[1]);
            boolean received = words[0].equals("from");
            List<Payload> events = new ArrayList<>(received ? List.of(payload) : List.of());
            EntryEffects effects = EntryEffects.NONE;
            if (!received || Integer.parseInt(words[2]) % 5 == 0) {
                events.add(Payload.utf8("to " + other));
                effects =
                        effects.sending(
                                List.of(
                                        Sent.to(
                                                other,
                                                Payload.utf8(
                                                        "from "
                                                                + partition
                                                                + " "
                                                                + (sent.get(other) + 1)))));
            }
            List<Integer> after = effects.isEmpty() ? sent : incremented(sent, other);
            return new EncodedDecision<>(
                    events, Payload.EMPTY, Optional.empty(), after, null, effects);
        }

        @Override
        public EffectsLimits limits() {
            return LIMITS;
        }

        @Override
        public boolean usesEffects() {
            return true;
        }
    }

    private final int partition;
    private final List<EntryId> ids = new ArrayList<>(List.of(EntryId.ZERO));
    private final List<DecidingState<List<Integer>>> states = new ArrayList<>();
    private final Set<Incarnation> deleted = new HashSet<>();
    private final int[] received;
    private Optional<GroupId> group = Optional.empty();
    private Optional<Members> members = Optional.empty();

    SimBook(int partition, int partitions) {
        this.partition = partition;
        this.received = new int[partitions];
        states.add(
                new DecidingState<>(
                        new Numbering(partition),
                        Collections.nCopies(partitions, 0),
                        Sessions.NONE,
                        0,
                        PendingEffects.NONE,
                        0));
    }

    private static List<Integer> incremented(List<Integer> counts, int at) {
        List<Integer> more = new ArrayList<>(counts);
        more.set(at, counts.get(at) + 1);
        return more;
    }

    DecidingState<List<Integer>> at(long index) {
        return states.get((int) index);
    }

    EntryId idAt(long index) {
        return ids.get((int) index);
    }

    DecidingState<List<Integer>> latest() {
        return at(states.size() - 1L);
    }

    int receivedFrom(int sender) {
        return received[sender];
    }

    Optional<Members> members() {
        return members;
    }

    void onApplied(ReplicaState by, Entry entry) {
        Founding founding = by.founding().orElseThrow();
        if (group.isEmpty()) group = Optional.of(founding.group());
        require(group.get().equals(founding.group()), FOUNDED, partition, founding);
        long index = entry.index().value();
        if (index < ids.size()) {
            require(
                    idAt(index).equals(entry.id()),
                    "replicas apply the same entries",
                    partition,
                    entry);
            return;
        }
        ids.add(entry.id());
        states.add(entry.content() instanceof Content.Decided c ? after(entry, c) : after(entry));
        members = Optional.of(by.log().memberHistory().members(founding, entry.index()));
        requireVotersKept();
    }

    @SuppressWarnings("unchecked") // such an entry keeps the state machine
    private DecidingState<List<Integer>> after(Entry entry) {
        return (DecidingState<List<Integer>>) latest().after(entry);
    }

    private DecidingState<List<Integer>> after(Entry entry, Content.Decided decided) {
        DecidingState<List<Integer>> before = latest();
        List<Integer> sent = before.state();
        for (Payload event : decided.events()) {
            String[] words = event.utf8().split(" ", -1);
            int other = Integer.parseInt(words[1]);
            if (words[0].equals("to")) sent = incremented(sent, other);
            else {
                require(
                        Integer.parseInt(words[2]) == ++received[other],
                        ONCE,
                        partition,
                        event.utf8());
            }
        }
        PendingEffects effects =
                before.effects()
                        .after(
                                entry.id(),
                                entry.stampMillis(),
                                decided.events(),
                                decided.effects(),
                                decided.metadata());
        return new DecidingState<>(
                before.machine(),
                sent,
                Sessions.NONE,
                before.format(),
                effects,
                before.stepsMillis());
    }

    void onDeleted(ReplicaState replica) {
        replica.incarnation().ifPresent(deleted::add);
        requireVotersKept();
    }

    private void requireVotersKept() {
        members.ifPresent(
                now ->
                        require(
                                Collections.disjoint(deleted, now.voters().values()),
                                KEPT,
                                partition,
                                now));
    }
}
