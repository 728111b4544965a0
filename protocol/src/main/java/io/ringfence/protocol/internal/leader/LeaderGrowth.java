package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.Local.Propose;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.session.DecidingState;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides which commands a full group rejects (ADR 0062). That happens before an entry exists, so
 * no replica has to come to the same result.
 */
final class LeaderGrowth {
    private static final long MIB = 1 << 20;

    private final SafetyRules rules;

    LeaderGrowth(SafetyRules rules) {
        this.rules = rules;
    }

    /** Why the group has no room for a decision. Asks for the growth only if the group is full. */
    Optional<String> refusal(LeaderStep step, Supplier<Growth> asked) {
        GroupHeap heap = GroupHeap.of(step.state());
        if (!heap.level().isAtLeast(HeapLevel.FULL)) return Optional.empty();
        Growth growth = asked.get();
        HeapLevel level = rules.groupLevel(GroupHeap.ofLeader(step.state()).level(), heap.level());
        return rules.rejectsGrowth(level, growth)
                ? Optional.of(reason(heap, growth))
                : Optional.empty();
    }

    Optional<String> refusal(LeaderStep step, Payload command, SpeculativeState.Prepared prepared) {
        if (prepared.entry().content() instanceof Content.Decided c
                && c.effects().isEmpty()
                && !GroupHeap.of(step.state()).level().isAtLeast(HeapLevel.FULL)) {
            return Optional.empty();
        }
        Replication r = step.replication();
        SpeculativeState ahead = r.ahead().orElseThrow();
        Supplier<Growth> growth = () -> ahead.growth(command, prepared);
        if (!(ahead instanceof DecidingState<?> before
                && prepared.after() instanceof DecidingState<?> after)) {
            return refusal(step, growth);
        }
        String drained = drained(prepared.entry());
        if (Envelope.holdsCommands(drained)) {
            long freedBytes =
                    Envelope.isInbox(drained) || drained.equals(Envelope.HELD)
                            ? OutboxEvent.sizeBytes(command, prepared.entry().metadata())
                            : 0;
            return refusal(step, () -> ofMessage(growth.get(), before, after, freedBytes));
        }
        Optional<String> timers = before.timerRefusal(after.effects());
        if (timers.isPresent()) return timers;
        Content.Decided decided = (Content.Decided) prepared.entry().content();
        timers = before.timerRefusalOfMessages(decided.effects(), after.effects());
        if (timers.isPresent() && growth.get() == Growth.GROWS) return timers;
        if (decided.events().isEmpty()) {
            return refusal(step, () -> ofCommand(step, growth.get(), before, drained));
        }
        return refusal(
                step,
                () ->
                        ofCommand(
                                step,
                                ofUpdate(step, growth.get(), before, command),
                                before,
                                drained));
    }

    /** A command that is declared to add nothing passes also on a full disk. */
    private Growth ofUpdate(
            LeaderStep step, Growth found, DecidingState<?> before, Payload command) {
        boolean takesDisk =
                found == Growth.NONE
                        && GroupHeap.of(step.state()).reading().disk().isPresent()
                        && before.machine().declaredGrowth(command) != Growth.NONE;
        return takesDisk ? rules.growthOfUpdateOnFullDisk() : found;
    }

    /** The outbox or the inbox whose event the entry decides; empty for a client's command. */
    private static String drained(Entry entry) {
        return entry.content() instanceof Content.Decided decided
                ? decided.effects().acknowledged().map(Acknowledgement::outbox).orElse("")
                : "";
    }

    /**
     * A message that adds more to backed-up outboxes than it frees at its sender waits like a
     * client. The smaller ones pass, and make room for it.
     */
    private Growth ofMessage(
            Growth growth, DecidingState<?> before, DecidingState<?> after, long freedBytes) {
        long addedBytes =
                before.machine().limits().backedUpBytes(before.effects(), after.effects());
        if (addedBytes > freedBytes) return Growth.GROWS;
        return rules.growthOfMessage(addedBytes > 0 ? Growth.GROWS : growth);
    }

    /**
     * If messages have overfilled an outbox, its handler's commands are what frees the heap. Those
     * of a consumer of the feed free the disk.
     */
    private Growth ofCommand(
            LeaderStep step, Growth growth, DecidingState<?> before, String drained) {
        boolean frees =
                before.machine().limits().isOverfilled(before.effects().outbox(drained))
                        || (before.effects().feed().consumer(drained).isPresent()
                                && GroupHeap.of(step.state()).reading().disk().isPresent());
        return frees ? rules.growthOfMessage(growth) : growth;
    }

    /** Like {@code refusal}, but a command that its session has sent before is let through. */
    Optional<Rejection> rejection(LeaderStep step, Propose m, SpeculativeState.Prepared prepared) {
        Optional<String> refusal = refusal(step, m.payload(), prepared);
        if (refusal.isEmpty()) return Optional.empty();
        SpeculativeState before = step.replication().ahead().orElseThrow();
        Log log = step.replication().log();
        Optional<Rejection> full = refusal.map(Rejection.Overloaded::ofFull);
        SpeculativeState.Seen seen = m.session().flatMap(before::seen).orElse(null);
        if (seen == null) return full;
        if (rules.passesAsRetry(seen.settled())) return Optional.empty();
        // The local replica is so far behind that a search of the log would stall the leader.
        if (seen.upTo().isBefore(log.base().index())
                || log.lastId().index().minus(seen.upTo()) > step.settings().pendingEntriesMax()) {
            return Optional.of(new Rejection.Overloaded(step.settings().heartbeatMillis()));
        }
        boolean logged = contains(log, seen.upTo(), m.session().get());
        return rules.passesAsRetry(logged) ? Optional.empty() : full;
    }

    private static boolean contains(Log log, Index after, InSession command) {
        for (Entry entry : log.range(after.next(), log.lastId().index())) {
            if (entry.content() instanceof Content.Command c
                    && c.session().isPresent()
                    && c.session().get().sequence() == command.sequence()
                    && c.session().get().session().equals(command.session())) {
                return true;
            }
        }
        return false;
    }

    private static String reason(GroupHeap heap, Growth growth) {
        HeapReading reading = heap.reading();
        if (reading.disk().isPresent()) {
            return heap.replica()
                    + " is full: "
                    + reading.disk().get().describe()
                    + ". Free or enlarge that disk, or delete data";
        }
        String figures =
                (heap.replica() + " is full: it has used " + reading.percent() + " % of its heap")
                        + (" (" + reading.liveBytes() / MIB + " of ")
                        + (reading.maxBytes() / MIB + " MiB)");
        return growth == Growth.UNKNOWN
                ? figures
                        + ", and this command may add data. Delete data, or give the node more heap"
                        + " (-Xmx). If the command adds nothing, say so in the state machine's"
                        + " mayGrow"
                : figures
                        + ", so the group takes no more data. Delete data, or give the node more"
                        + " heap (-Xmx)";
    }
}
