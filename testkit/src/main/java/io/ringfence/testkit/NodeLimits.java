package io.ringfence.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import io.ringfence.api.Codec;
import io.ringfence.api.internal.MachineHooks;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.internal.replica.config.GuestConfig;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.format.Feature;
import java.util.Map;
import java.util.Optional;

/** Applies the size limits that a node would have with this JVM's {@code application.conf}. */
final class NodeLimits {
    /** A node's whole configuration is slow to load, and may need the variables of production. */
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    SizeLimits.COMMAND,
                    "256 KiB",
                    SizeLimits.REPLY,
                    "1 MiB",
                    "ringfence.actor-system",
                    "shared");

    private static final SizeLimits LIMITS =
            of(ConfigFactory.defaultOverrides().withFallback(ConfigFactory.defaultApplication()));

    /** Has the reason of the node's rejection. */
    static final class Exceeded extends IllegalArgumentException {
        private Exceeded(String reason) {
            super(reason);
        }
    }

    private NodeLimits() {}

    static SizeLimits of(Config application) {
        Config own =
                application
                        .withFallback(ConfigFactory.parseMap(DEFAULTS))
                        .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
        String frame = GuestConfig.isGuest(own) ? "256 KiB" : "3 MiB";
        Config all = own.withFallback(ConfigFactory.parseMap(Map.of(SizeLimits.FRAME, frame)));
        int messageBytes = SizeLimits.messageBytes(all);
        return new SizeLimits(
                (int) Math.min(messageBytes, all.getBytes(SizeLimits.COMMAND)),
                (int) Math.min(messageBytes, all.getBytes(SizeLimits.REPLY)),
                messageBytes,
                Feature.HIGHEST_FORMAT);
    }

    static void requireCommand(byte[] command) {
        if (command.length <= LIMITS.commandBytes()) return;
        throw new Exceeded(new Rejection.TooLarge(command.length, LIMITS.commandBytes()).reason());
    }

    static void requireAnswer(Codec<?, ?> codec, byte[] answer) {
        requireNo(LIMITS.answerRefusal(codec, Payload.wrap(answer)));
    }

    /** Returns the decision as a leader would log it. */
    static <S> EncodedDecision<S> require(
            MachineHooks<?> hooks, S before, EncodedDecision<S> decided) {
        EncodedDecision<S> limited = hooks.limited(before, decided, LIMITS, (id, bytes, max) -> {});
        requireNo(limited.refusal());
        return limited;
    }

    private static void requireNo(Optional<String> refusal) {
        if (refusal.isPresent()) throw new Exceeded(refusal.get());
    }

    /** Runs one of the other methods for a {@link MachineCheck}. */
    static void check(LogEntry at, Runnable requirement) {
        try {
            requirement.run();
        } catch (Exceeded e) {
            throw new Violation(Property.SIZES_FIT, at, e.getMessage()).causedBy(e);
        }
    }
}
