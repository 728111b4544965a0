package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Check;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Full;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.machines.LeaseReply.Released;
import io.ringfence.protocol.EntryId;
import java.util.Optional;
import java.util.OptionalLong;

/** Commands and replies of writer leases as Protocol Buffers: {@code leases.proto}. */
final class LeaseCodec implements Codec<LeaseCommand, LeaseReply> {
    @Override
    public byte[] encodeCommand(LeaseCommand command) {
        return message(command).toByteArray();
    }

    static LeasesProto.Command message(LeaseCommand command) {
        LeasesProto.Command.Builder out = LeasesProto.Command.newBuilder();
        if (command instanceof Acquire c) {
            out.getAcquireBuilder()
                    .setName(c.name())
                    .setHolder(c.holder())
                    .setTtlMillis(c.ttlMillis());
        } else if (command instanceof Renew c) {
            LeasesProto.Renew.Builder renew = out.getRenewBuilder();
            renew.setName(c.name()).setToken(token(c.token()));
            c.ttlMillis().ifPresent(renew::setTtlMillis);
        } else if (command instanceof Release c) {
            out.getReleaseBuilder().setName(c.name()).setToken(token(c.token()));
        } else if (command instanceof Check c) {
            out.getCheckBuilder().setName(c.name()).setToken(token(c.token()));
        } else throw new AssertionError("no bytes for " + command);
        return out.build();
    }

    @Override
    public LeaseCommand decodeCommand(byte[] bytes) {
        return command(
                ProtoValues.parse(LeasesProto.Command.parser(), bytes, "no command of leases"));
    }

    static LeaseCommand command(LeasesProto.Command in) {
        return switch (in.getKindCase()) {
            case ACQUIRE ->
                    new Acquire(
                            in.getAcquire().getName(),
                            in.getAcquire().getHolder(),
                            in.getAcquire().getTtlMillis());
            case RENEW -> renew(in.getRenew());
            case RELEASE ->
                    new Release(in.getRelease().getName(), token(in.getRelease().getToken()));
            case CHECK -> new Check(in.getCheck().getName(), token(in.getCheck().getToken()));
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a command of leases that this version does not know");
        };
    }

    private static Renew renew(LeasesProto.Renew in) {
        OptionalLong ttl =
                in.hasTtlMillis() ? OptionalLong.of(in.getTtlMillis()) : OptionalLong.empty();
        return new Renew(in.getName(), token(in.getToken()), ttl);
    }

    @Override
    public byte[] encodeReply(LeaseReply reply) {
        return message(reply).toByteArray();
    }

    static LeasesProto.Reply message(LeaseReply reply) {
        LeasesProto.Reply.Builder out = LeasesProto.Reply.newBuilder();
        if (reply instanceof Granted r) {
            out.getGrantedBuilder()
                    .setToken(token(r.token()))
                    .setExpiresInMillis(r.expiresInMillis());
        } else if (reply instanceof Held r) {
            out.getHeldBuilder().setHolder(r.holder()).setExpiresInMillis(r.expiresInMillis());
        } else if (reply instanceof Fenced r) {
            LeasesProto.Fenced.Builder fenced = out.getFencedBuilder();
            r.current().ifPresent(current -> fenced.setCurrent(token(current)));
        } else if (reply instanceof Released r) {
            out.getReleasedBuilder().setToken(token(r.token()));
        } else if (reply instanceof Full r) {
            out.getFullBuilder().setLeasesMax(r.leasesMax());
        } else throw new AssertionError("no bytes for " + reply);
        return out.build();
    }

    @Override
    public LeaseReply decodeReply(byte[] bytes) {
        return reply(ProtoValues.parse(LeasesProto.Reply.parser(), bytes, "no reply of leases"));
    }

    static LeaseReply reply(LeasesProto.Reply in) {
        return switch (in.getKindCase()) {
            case GRANTED -> granted(in.getGranted());
            case HELD -> new Held(in.getHeld().getHolder(), in.getHeld().getExpiresInMillis());
            case FENCED -> new Fenced(current(in.getFenced()));
            case RELEASED -> new Released(token(in.getReleased().getToken()));
            case FULL -> new Full(in.getFull().getLeasesMax());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a reply of leases that this version does not know");
        };
    }

    /** A group with a different state machine may have decoded the command as one of its own. */
    private static Granted granted(LeasesProto.Granted in) {
        if (in.hasToken()) return new Granted(token(in.getToken()), in.getExpiresInMillis());
        throw new IllegalArgumentException(
                "it is not of leases: ask a group of Suite with Suite.leases()");
    }

    private static Optional<EntryId> current(LeasesProto.Fenced in) {
        return in.hasCurrent() ? Optional.of(token(in.getCurrent())) : Optional.empty();
    }

    static LeasesProto.Token token(EntryId token) {
        return LeasesProto.Token.newBuilder()
                .setEpoch(token.epoch().value())
                .setIndex(token.index().value())
                .build();
    }

    static EntryId token(LeasesProto.Token in) {
        return EntryId.of(in.getEpoch(), in.getIndex());
    }
}
