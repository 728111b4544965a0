package io.ringfence.protocol.internal.simulation;

import io.ringfence.api.internal.Partition;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.partition.PartitionMutant;
import io.ringfence.protocol.internal.session.EffectsLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The state machine of a partition. A client's command or a timer starts a chain of messages. Each
 * is answered, or passed on to any partition, also its own, or to several. Some are rejected until
 * the release is corrected. A message reads {@code m SENDER ID HOPS PADDING}, and {@link
 * SimRollout} chooses the letter of its padding. Messages have keys only in a run with rollouts.
 */
final class SimMessageMachine implements SimDecisions.Machine {
    /** One receiver's room holds a few requests, or two large replies. */
    private static final EffectsLimits LIMITS = EffectsLimits.ofOutbox(4 << 10);

    private static final int SMALL_BYTES = 48;
    private static final int LARGE_BYTES = 400;
    private static final int HOPS_MAX = 3;

    /** The event that no node can read during a rollout. */
    private static final Payload NEW = Payload.utf8("new");

    /** What the decisions of all partitions do. */
    enum Traffic {
        ANY,
        /** No decision on a message sends more bytes than it has received. */
        NOT_GROWING,
        /** No further chain starts. */
        NONE
    }

    private final SimPartitions cluster;
    private final int partition;
    private final MessageLedger ledger;

    SimMessageMachine(SimPartitions cluster, int partition, MessageLedger ledger) {
        this.cluster = cluster;
        this.partition = partition;
        this.ledger = ledger;
    }

    /** The id of the message that the entry has decided, if any. */
    static Optional<String> decidedMessage(Content.Decided entry) {
        return entry.events().stream().skip(1).findFirst().map(Payload::utf8);
    }

    static String idOf(Payload message) {
        return message.utf8().split(" ", -1)[2];
    }

    /** Each partition has two keys that send. */
    static String senderOf(Payload message) {
        return message.utf8().split(" ", -1)[1] + "/" + Math.floorMod(idOf(message).hashCode(), 2);
    }

    /** Like the message of a timer, whose key the state machine does not tell. */
    static boolean hidesSender(Payload message) {
        return Math.floorMod(idOf(message).hashCode(), 7) == 0;
    }

    private long pairOf(Payload message) {
        if (!cluster.rollout.isActive()) return Sent.NO_PAIR;
        if (hidesSender(message) || cluster.rules == PartitionMutant.PAIRS_UNKNOWN) {
            return Sent.NO_PAIR;
        }
        boolean unique = cluster.rules == PartitionMutant.PARKED_OVERTAKEN;
        return Partition.pair(
                unique ? idOf(message) : senderOf(message), SimRollout.keyOf(message));
    }

    @Override
    public EncodedDecision<EntryId> decide(EntryId state, Entry command, int version) {
        Payload payload = ((Content.Command) command.content()).payload();
        SplittableRandom dice = new SplittableRandom(31L * payload.utf8().hashCode() + partition);
        String[] words = payload.utf8().split(" ", -1);
        if (!words[0].equals("m")) {
            return start(state, command.id(), command.stampMillis(), dice);
        }
        if (dice.nextInt(20) == 0 && !cluster.corrected && cluster.rollout.mayFail()) {
            return EncodedDecision.refused(state.toString(), state);
        }
        int hops = Integer.parseInt(words[3]);
        boolean grows = cluster.traffic != Traffic.NOT_GROWING;
        List<Integer> to =
                dice.nextInt(3) == 0 && grows
                        ? receivers(dice)
                        : List.of(Integer.parseInt(words[1]));
        int bytes = grows && dice.nextBoolean() ? LARGE_BYTES : SMALL_BYTES;
        EntryEffects effects =
                hops == 0 ? EntryEffects.NONE : sending(command.id(), to, hops - 1, bytes);
        Payload id = Payload.utf8(words[2]);
        List<Payload> events = SimRollout.isNew(payload) ? List.of(id, NEW) : List.of(id);
        return SimDecisions.accepted(state, command.id(), events, effects);
    }

    @Override
    public Optional<String> unreadable(EncodedDecision<EntryId> decision) {
        boolean waits = !cluster.rollout.isOver() && decision.events().contains(NEW);
        return waits ? Optional.of("its event is new") : Optional.empty();
    }

    @Override
    public Optional<String> keyOf(Payload message) {
        if (!cluster.rollout.isActive()) return Optional.empty();
        return switch (cluster.rules) {
            case NEVER_HELD -> Optional.empty();
            case HELD_OVERTAKEN -> Optional.of(idOf(message));
            default -> Optional.of(SimRollout.keyOf(message));
        };
    }

    @Override
    public EncodedDecision<EntryId> onTimer(
            EntryId state, String key, EntryId id, long stampMillis, int version) {
        return start(state, id, stampMillis, new SplittableRandom(id.index().value()));
    }

    private EncodedDecision<EntryId> start(
            EntryId state, EntryId id, long stampMillis, SplittableRandom dice) {
        EntryEffects effects;
        if (cluster.traffic == Traffic.NONE) {
            effects = EntryEffects.NONE;
        } else if (dice.nextInt(8) == 0) {
            ScheduledTimer timer =
                    new ScheduledTimer("t" + dice.nextInt(3), stampMillis + dice.nextInt(500));
            effects = EntryEffects.of(List.of(), List.of(timer), List.of());
        } else {
            effects = sending(id, receivers(dice), dice.nextInt(HOPS_MAX + 1), SMALL_BYTES);
        }
        return SimDecisions.accepted(state, id, List.of(), effects);
    }

    /** Half of all messages go to a neighbour, so that some pairs are busy in both directions. */
    private List<Integer> receivers(SplittableRandom dice) {
        int count = cluster.partitions().size();
        return IntStream.range(0, dice.nextInt(4) == 0 ? 3 : 1)
                .mapToObj(any -> dice.nextBoolean() ? (partition ^ 1) % count : dice.nextInt(count))
                .toList();
    }

    private EntryEffects sending(EntryId entry, List<Integer> receivers, int hops, int bytes) {
        List<Sent> sent = new ArrayList<>();
        for (int to : receivers) {
            String text =
                    "m "
                            + partition
                            + " "
                            + partition
                            + ":"
                            + new EventId(entry, sent.size())
                            + " "
                            + hops
                            + " ";
            String letter = String.valueOf(cluster.rollout.letter());
            Payload message = Payload.utf8(text + letter.repeat(bytes - text.length()));
            sent.add(Sent.to(to, message).withPair(pairOf(message)));
        }
        return EntryEffects.NONE.sending(sent);
    }

    @Override
    public EffectsLimits limits() {
        return LIMITS;
    }

    @Override
    public void commit(Entry entry) {
        ledger.commit(partition, entry);
    }

    @Override
    public void cutAfter(int index) {
        ledger.cutAfter(partition, index);
    }
}
