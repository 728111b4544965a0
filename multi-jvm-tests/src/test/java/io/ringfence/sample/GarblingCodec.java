package io.ringfence.sample;

import io.ringfence.api.Codec;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryReply;
import java.util.Arrays;

/** The registry's codec, except that it makes a put with a marked key undecodable. */
final class GarblingCodec implements Codec<RegistryCommand, RegistryReply> {
    private static final String GARBLED = "garbled/";

    private final Codec<RegistryCommand, RegistryReply> right = Registry.codec();

    @Override
    public byte[] encodeCommand(RegistryCommand command) {
        byte[] bytes = right.encodeCommand(command);
        boolean garbled =
                command instanceof RegistryCommand.Put put && put.key().startsWith(GARBLED);
        return garbled ? Arrays.copyOf(bytes, bytes.length - 1) : bytes;
    }

    @Override
    public RegistryCommand decodeCommand(byte[] bytes) {
        return right.decodeCommand(bytes);
    }

    @Override
    public byte[] encodeReply(RegistryReply reply) {
        return right.encodeReply(reply);
    }

    @Override
    public RegistryReply decodeReply(byte[] bytes) {
        return right.decodeReply(bytes);
    }
}
