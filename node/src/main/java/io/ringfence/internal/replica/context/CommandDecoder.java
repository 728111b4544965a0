package io.ringfence.internal.replica.context;

import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.Optional;

/**
 * Rejects a command that this release cannot decode, instead of appending it. A replica of a later
 * release might decode it, and its state would diverge.
 */
final class CommandDecoder implements SpeculativeState {
    private final StateMachine<?, ?, ?> machine;

    private final Codec<?, ?> codec;

    private final TypeLimits limits;
    private final GroupTypes types;
    private final MachineErrors errors;
    private final PublishedState published;

    CommandDecoder(
            StateMachine<?, ?, ?> machine,
            GroupTypes types,
            TypeReaders readers,
            MachineErrors errors,
            PublishedState published) {
        this.limits = types.limits(readers);
        this.types = types;
        this.errors = errors;
        this.published = published;

        this.machine = machine;
        this.codec = machine.codec();
    }

    @Override
    public Prepared decide(Entry command, int version) {
        Content.Command c = (Content.Command) command.content();
        try {
            Object read = codec.decodeCommand(c.payload().toByteArray());
            Entry entry =
                    limits.gate().isOpen(ReleaseTypes.COMMANDS)
                            ? command
                            : encodedAgain(command, codec);
            return new Prepared(
                    entry.attachDecoded(read),
                    this,
                    limits.ofCommand(read).map(Rejection.Overloaded::ofUpgrade));
        } catch (Throwable e) {
            Optional<String> early =
                    MachineFormats.isJson(machine.codec())
                            ? limits.ofUndecodable(e)
                            : Optional.empty();
            if (early.isPresent()) {
                return new Prepared(command, this, early.map(Rejection.Overloaded::ofUpgrade));
            }
            errors.logIfUnexpected("decoding a command", e);
            Content refused = Content.Decided.refused(ExceptionText.unreadable(e), c.session());
            return new Prepared(Entry.of(command.id(), command.stampMillis(), refused), this);
        }
    }

    /** A client names a new field also when it has its default, which the group leaves out. */
    private static <C> Entry encodedAgain(Entry entry, Codec<C, ?> codec) {
        Content.Command sent = (Content.Command) entry.content();
        Payload bytes =
                Payload.wrap(
                        codec.encodeCommand(codec.decodeCommand(sent.payload().toByteArray())));
        return Entry.of(
                entry.id(),
                entry.stampMillis(),
                new Content.Command(bytes, sent.session(), sent.metadata()));
    }

    @Override
    public SpeculativeState readBy(TypeReaders readers) {
        return readers.equals(limits.readers())
                ? this
                : new CommandDecoder(machine, types, readers, errors, published);
    }

    @Override
    public Growth growth(Payload command, Prepared decided) {
        return decided.entry().content() instanceof Content.Command
                ? DeclaredGrowth.of(machine, command, errors)
                : Growth.NONE;
    }

    @Override
    public Optional<Seen> seen(InSession command) {
        PublishedState.AppliedSessions known = published.applied();
        return Optional.of(new Seen(known.at(), known.sessions().isSettled(command, known.at())));
    }

    @Override
    public SpeculativeState after(Entry entry) {
        return this;
    }
}
