package io.ringfence.machines;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.ringfence.api.Codec;
import io.ringfence.api.internal.MarkingCodec;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.protocol.Payload;
import java.io.IOException;

/**
 * Encodes registry messages unwrapped, and all others as defined in {@code suite.proto}. The first
 * field number distinguishes the two, so a registry value is not parsed twice.
 */
final class SuiteCodec implements Codec<SuiteCommand, SuiteReply>, MarkingCodec {
    private static final int FIRST_NUMBER = 100;

    /** The two-byte tag of a transaction: field 104, length-delimited. */
    private static final byte TRANSACTION_FIRST = (byte) 0xc2;

    private static final byte TRANSACTION_SECOND = 0x06;

    private final Codec<RegistryCommand, RegistryReply> registry = Registry.codec();

    static boolean isRegistryMessage(byte[] bytes) {
        // A one-byte tag has a field number from 1 to 15.
        if (bytes.length > 0 && bytes[0] >= 8) return true;
        try {
            int tag = CodedInputStream.newInstance(bytes).readTag();
            return WireFormat.getTagFieldNumber(tag) < FIRST_NUMBER;
        } catch (IOException e) {
            throw new IllegalArgumentException("no Protocol Buffers: " + e.getMessage(), e);
        }
    }

    /** Called for every command, so it reads only two bytes. */
    static boolean isTransaction(Payload command) {
        return command.size() > 1
                && command.byteAt(0) == TRANSACTION_FIRST
                && command.byteAt(1) == TRANSACTION_SECOND;
    }

    @Override
    public byte[] encodeCommand(SuiteCommand command) {
        if (command instanceof RegistryCommand c) return registry.encodeCommand(c);
        SuiteProto.Command.Builder out = SuiteProto.Command.newBuilder();
        if (command instanceof LeaseCommand c) out.setLeases(LeaseCodec.message(c));
        else if (command instanceof TimestampCommand c) {
            out.setTimestamps(TimestampCodec.message(c));
        } else if (command instanceof EphemeralCommand c) {
            out.setEphemeral(EphemeralCodec.message(c));
        } else if (command instanceof ListLeases c) {
            out.setListLeases(LeaseListingCodec.message(c));
        } else if (command instanceof Transaction c) {
            out.setTransaction(TransactionCodec.message(c));
        } else if (command instanceof KnownTransaction c) {
            out.setTransaction(TransactionCodec.message(c));
        } else throw new AssertionError("no bytes for " + command);
        return out.build().toByteArray();
    }

    @Override
    public SuiteCommand decodeCommand(byte[] bytes) {
        if (isRegistryMessage(bytes)) return registry.decodeCommand(bytes);
        SuiteProto.Command in = ProtoValues.parse(SuiteProto.Command.parser(), bytes, "no command");
        return switch (in.getKindCase()) {
            case LEASES -> LeaseCodec.command(in.getLeases());
            case TIMESTAMPS -> TimestampCodec.command(in.getTimestamps());
            case EPHEMERAL -> EphemeralCodec.command(in.getEphemeral());
            case LIST_LEASES -> LeaseListingCodec.query(in.getListLeases());
            case TRANSACTION -> TransactionCodec.command(in.getTransaction());
            case KIND_NOT_SET -> throw unknownCommand();
        };
    }

    static IllegalArgumentException unknownCommand() {
        return new IllegalArgumentException(Suite.UNKNOWN_COMMAND);
    }

    @Override
    public byte[] encodeReply(SuiteReply reply) {
        if (reply instanceof RegistryReply r) return registry.encodeReply(r);
        SuiteProto.Reply.Builder out = SuiteProto.Reply.newBuilder();
        if (reply instanceof LeaseReply r) out.setLeases(LeaseCodec.message(r));
        else if (reply instanceof TimestampReply r) out.setTimestamps(TimestampCodec.message(r));
        else if (reply instanceof EphemeralReply r) out.setEphemeral(EphemeralCodec.message(r));
        else if (reply instanceof LeaseListing r) out.setLeaseListing(LeaseListingCodec.message(r));
        else if (reply instanceof TransactionReply r) {
            out.setTransaction(TransactionCodec.message(r));
        } else throw new AssertionError("no bytes for " + reply);
        return out.build().toByteArray();
    }

    @Override
    public SuiteReply decodeReply(byte[] bytes) {
        if (isRegistryMessage(bytes)) return registry.decodeReply(bytes);
        SuiteProto.Reply in = ProtoValues.parse(SuiteProto.Reply.parser(), bytes, "no reply");
        return switch (in.getKindCase()) {
            case LEASES -> LeaseCodec.reply(in.getLeases());
            case TIMESTAMPS -> TimestampCodec.reply(in.getTimestamps());
            case EPHEMERAL -> EphemeralCodec.reply(in.getEphemeral());
            case LEASE_LISTING -> LeaseListingCodec.reply(in.getLeaseListing());
            case TRANSACTION -> TransactionCodec.reply(in.getTransaction());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a reply of a machine that this version does not know");
        };
    }

    @Override
    public Payload marked(Payload command) {
        return isTransaction(command) ? TransactionCodec.known(command) : command;
    }
}
