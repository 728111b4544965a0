package io.ringfence.machines;

import io.ringfence.machines.EphemeralCommand.NextExpiry;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.EphemeralReply.ExpiresAt;
import java.util.Map;
import java.util.OptionalLong;

/** Commands and replies for keys that are attached to a lease: {@code ephemeral.proto}. */
final class EphemeralCodec {
    private EphemeralCodec() {}

    static EphemeralProto.Command message(EphemeralCommand command) {
        EphemeralProto.Command.Builder out = EphemeralProto.Command.newBuilder();
        if (command instanceof PutEphemeral c) {
            out.getPutBuilder()
                    .setPut(RegistryCodec.put(c.put()))
                    .setLease(c.lease())
                    .setToken(LeaseCodec.token(c.token()));
        } else if (command instanceof NextExpiry) {
            out.setNextExpiry(EphemeralProto.NextExpiry.getDefaultInstance());
        } else throw new AssertionError("no bytes for " + command);
        return out.build();
    }

    static EphemeralCommand command(EphemeralProto.Command in) {
        return switch (in.getKindCase()) {
            case PUT ->
                    new PutEphemeral(
                            RegistryCodec.put(in.getPut().getPut()),
                            in.getPut().getLease(),
                            LeaseCodec.token(in.getPut().getToken()));
            case NEXT_EXPIRY -> new NextExpiry();
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a command about keys with a lease that this version does not know");
        };
    }

    static EphemeralProto.Reply message(EphemeralReply reply) {
        EphemeralProto.Reply.Builder out = EphemeralProto.Reply.newBuilder();
        if (reply instanceof ExpiresAt r) {
            EphemeralProto.ExpiresAt.Builder at = out.getExpiresAtBuilder();
            r.millis().ifPresent(at::setMillis);
        } else throw new AssertionError("no bytes for " + reply);
        return out.build();
    }

    static EphemeralReply reply(EphemeralProto.Reply in) {
        return switch (in.getKindCase()) {
            case EXPIRES_AT -> new ExpiresAt(millis(in.getExpiresAt()));
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a reply about keys with a lease that this version does not know");
        };
    }

    private static OptionalLong millis(EphemeralProto.ExpiresAt in) {
        return in.hasMillis() ? OptionalLong.of(in.getMillis()) : OptionalLong.empty();
    }

    static EphemeralProto.Kept record(Map.Entry<String, String> keyAndLease) {
        return EphemeralProto.Kept.newBuilder()
                .setKey(keyAndLease.getKey())
                .setLease(keyAndLease.getValue())
                .build();
    }
}
