package io.ringfence.internal.legacy;

import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.codec.JsonCommands;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;

/**
 * The steps in which a replica applies an entry of a data format below 5 differently. In those
 * formats an outbox also holds an entity's event with the entity's state. For one thread at a time.
 */
public final class OldReplay<S, C, R> {
    private static final int FIRST_WITH_CHECKSUMS = 3;

    private final StateMachine<S, C, R> machine;
    private final int format;
    private final Codec<C, R> codec;

    /** Null until the first event. */
    private EventCodec<?> events;

    private OldReplay(StateMachine<S, C, R> machine, int format) {
        this.machine = machine;
        this.format = format;
        this.codec = OldFormats.commands(format, machine.codec());
    }

    /** Empty from data format 5 on. */
    public static <S, C, R> Optional<OldReplay<S, C, R>> of(
            StateMachine<S, C, R> machine, int format) {
        return OldFormats.include(format)
                ? Optional.of(new OldReplay<>(machine, format))
                : Optional.empty();
    }

    /** Decodes the commands in the log. */
    public Codec<C, R> commands() {
        return codec;
    }

    /** Decodes the events in the log. The argument is the state machine of this replay. */
    @SuppressWarnings("unchecked") // the codec is that of the same state machine
    public <E> EventCodec<E> events(EventSourcedMachine<S, C, E, R> sourced) {
        if (events == null) events = OldFormats.events(format, sourced.events());
        return (EventCodec<E>) events;
    }

    public boolean acceptsNullState() {
        return format == OldFormats.FIRST;
    }

    /** What a session remembers of a reply. */
    public byte[] remembered(R reply, int version) {
        JsonCommands<C, R> json = MachineFormats.json(codec);
        return json == null
                ? codec.encodeReply(reply, version)
                : json.reply().writeCheckedDespiteBuilders(reply);
    }

    /**
     * What a session remembers of an exception, unless that is the same as in later formats. The
     * builds of the first format stopped at anything but a {@link RuntimeException}.
     */
    public Optional<String> failure(Throwable thrown) {
        return format == OldFormats.FIRST && thrown instanceof RuntimeException
                ? Optional.of(FailureText.deterministic(thrown))
                : Optional.empty();
    }

    /** The hash for the digest of entries, unless that is the same as in later formats. */
    public Optional<MessageDigest> hash() {
        if (format >= FIRST_WITH_CHECKSUMS) return Optional.empty();
        try {
            return Optional.of(MessageDigest.getInstance("SHA-256"));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /**
     * The state with which a group leaves the first data format. Snapshots of that format lose the
     * order of maps and sets, so replicas that restored different snapshots have different orders,
     * which later formats would show as different digests. Therefore each replica takes the order
     * that it would have after a restart from such a snapshot.
     */
    public S reordered(S state) {
        return FirstSnapshots.reordered(machine.snapshots(), machine.empty(), state);
    }
}
