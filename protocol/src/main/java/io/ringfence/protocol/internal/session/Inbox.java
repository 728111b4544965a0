package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.SpeculativeState.Prepared;
import io.ringfence.protocol.internal.session.DecidingState.Acknowledged;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides, holds or parks the messages that a partition receives, and the commands of handlers (ADR
 * 0069).
 *
 * @param version the active state machine version
 */
record Inbox<S>(DecidingState<S> ahead, int version) {
    /**
     * A decision, and the metadata of its entry, which names the key of a command that it holds.
     *
     * @param waits present if the command can be neither decided nor held yet
     */
    record Handled<S>(EncodedDecision<S> decision, Metadata metadata, Optional<Rejection> waits) {
        Handled(EncodedDecision<S> decision, Metadata metadata) {
            this(decision, metadata, Optional.empty());
        }
    }

    /**
     * Takes a message only if it follows the last one from its sender. Any other message also gets
     * an entry, because its receipt is true only once the earlier entries are committed.
     */
    Prepared receive(Entry message, Envelope envelope) {
        String inbox = Envelope.inboxFrom(envelope.from());
        EventId last = ahead.effects().written(inbox);
        if (!last.equals(envelope.previous())) {
            Content none =
                    new Content.Decided(
                            List.of(), Envelope.receipt(last), Optional.empty(), Optional.empty());
            return new Prepared(Entry.of(message.id(), message.stampMillis(), none), ahead);
        }
        Acknowledgement position = new Acknowledgement(inbox, envelope.id(), true);
        Entry command = with(message, Envelope.opened(message.metadata()));
        if (envelope.version() == Envelope.NO_COMMAND) {
            return taken(command, ahead.withoutEvents(EntryEffects.NONE), Sent.NO_PAIR, position);
        }
        long pair = hasPairs() ? envelope.pair() : Sent.NO_PAIR;
        Handled<S> result =
                decideOrHold(command, () -> pair, () -> holding(payloadOf(command), pair));
        if (result.waits().isPresent()) return new Prepared(command, ahead, result.waits());
        return taken(with(command, result.metadata()), result.decision(), pair, position);
    }

    /**
     * A handler's command with the key of another partition becomes a message. So does one that has
     * to be held, or it would hold up its outbox. No sender has checked that all nodes read it.
     */
    Handled<S> ofHandler(Entry command, Payload event) {
        Payload payload = payloadOf(command);
        Supplier<Payload> message = () -> ahead.machine().addressed(payload);
        LongSupplier pair =
                () -> hasPairs() ? ahead.machine().pairOfHandler(event, payload) : Sent.NO_PAIR;
        Optional<Integer> to = ahead.machine().otherPartition(payload);
        if (to.isEmpty()) {
            return decideOrHold(
                    command, pair, () -> ahead.readable(holding(message.get(), pair.getAsLong())));
        }
        Sent sent = Sent.to(to.get(), message.get()).withPair(pair.getAsLong());
        return new Handled<>(
                ahead.readable(ahead.withoutEvents(storing(sent))), command.metadata());
    }

    /** The key and the pair cost nothing while no message is parked or held. */
    private Handled<S> decideOrHold(
            Entry command, LongSupplier pairOf, Supplier<EncodedDecision<S>> holding) {
        MessageOrder order = MessageOrder.of(ahead.effects());
        if (!order.isEmpty()) {
            Optional<String> key = keyOf(command);
            long pair = pairOf.getAsLong();
            Optional<EventId> parked = order.parked().firstOf(key, pair);
            if (parked.isPresent() || order.held().firstOf(key, pair).isPresent()) {
                // A command that cannot be decoded has no key, and is found by its pair.
                Metadata label =
                        pair == Sent.NO_PAIR
                                ? Envelope.holding(key.orElseThrow(), command.metadata())
                                : Envelope.holdingPair(key.orElse(""), command.metadata());
                return hold(label, parked, holding);
            }
        }
        EncodedDecision<S> decision = decide(command);
        Optional<String> key = decision.awaitsUpgrade() ? keyOf(command) : Optional.empty();
        if (key.isEmpty()) return new Handled<>(decision, command.metadata());
        return hold(Envelope.holding(key.get(), command.metadata()), Optional.empty(), holding);
    }

    /** {@code parked} is the message that this one follows, if any. */
    private Handled<S> hold(
            Metadata label, Optional<EventId> parked, Supplier<EncodedDecision<S>> holding) {
        Optional<Rejection> waits = ahead.machine().limits().holdingRejection(held(), parked);
        EncodedDecision<S> decision =
                waits.isEmpty() ? holding.get() : ahead.withoutEvents(EntryEffects.NONE);
        return new Handled<>(decision, label, waits);
    }

    /** Decides on a held message, which stays held as long as it awaits an upgrade. */
    Acknowledged retry(Entry command, long pair, Acknowledgement removal) {
        EncodedDecision<S> made = decisionOn(command);
        Prepared entry =
                taken(command, made.awaitsUpgrade() ? made : withoutReply(made), pair, removal);
        return entry.rejection()
                .<Acknowledged>map(Acknowledged.Rejected::new)
                .orElseGet(() -> new Acknowledged.Accepted(entry));
    }

    /**
     * Decides on a message or on a handler's command. Their senders have activated their types, so
     * one that cannot be decoded and has no key is wrong, and not early.
     */
    EncodedDecision<S> decide(Entry command) {
        EncodedDecision<S> made = decisionOn(command);
        return made.awaitsUpgrade() && keyOf(command).isPresent() ? made : withoutReply(made);
    }

    private EncodedDecision<S> decisionOn(Entry command) {
        return ahead.machine().decide(ahead.state(), command, version);
    }

    /** The reply is dropped, so no node has to be able to read it. */
    private EncodedDecision<S> withoutReply(EncodedDecision<S> made) {
        return ahead.readable(made.withOutcome(Payload.EMPTY, made.refusal()));
    }

    private boolean hasPairs() {
        return Feature.MESSAGE_PAIRS.isActive(ahead.format());
    }

    private Optional<String> keyOf(Entry command) {
        return ahead.machine().keyOf(payloadOf(command)).map(Envelope::heldKey);
    }

    private EncodedDecision<S> holding(Payload message, long pair) {
        return ahead.withoutEvents(storing(Sent.held(message).withPair(pair)));
    }

    /** The entry that acknowledges the message, unless the decision awaits an upgrade. */
    private Prepared taken(
            Entry command, EncodedDecision<S> decision, long pair, Acknowledgement done) {
        if (decision.awaitsUpgrade()) {
            return new Prepared(command, ahead, DecidingState.rejection(decision));
        }
        EntryEffects result =
                decision.refusal()
                        .map(why -> storing(Sent.parked(payloadOf(command), why).withPair(pair)))
                        .orElse(decision.effects())
                        .acknowledging(done);
        Payload receipt = done.written() ? Envelope.receipt(done.upTo()) : Payload.EMPTY;
        EncodedDecision<S> accepted = decision.withOutcome(receipt, Optional.empty());
        Content.Decided content =
                ahead.content(accepted, Optional.empty(), result, command.metadata());
        return ahead.appended(
                command.id(), command.stampMillis(), content, decision, ahead.sessions());
    }

    private OutboxQueue held() {
        return ahead.effects().outbox(Envelope.HELD);
    }

    private static EntryEffects storing(Sent message) {
        return EntryEffects.NONE.sending(List.of(message));
    }

    private static Payload payloadOf(Entry command) {
        return ((Content.Command) command.content()).payload();
    }

    private static Entry with(Entry command, Metadata metadata) {
        Content content = new Content.Command(payloadOf(command), Optional.empty(), metadata);
        return Entry.of(command.id(), command.stampMillis(), content);
    }
}
