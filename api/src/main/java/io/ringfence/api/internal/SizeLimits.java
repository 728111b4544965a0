package io.ringfence.api.internal;

import com.typesafe.config.Config;
import io.ringfence.api.Codec;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.format.Feature;
import java.util.Optional;

/**
 * The size limits of commands, replies, decisions and entities (ADR 0074). Nodes and the testkit
 * both apply them through this class.
 *
 * @param commandBytes of a command, and of the events and effects of a decision together
 * @param replyBytes of a reply
 * @param messageBytes what a network frame holds beside its envelope, and so an entry
 * @param format the active data format
 */
public record SizeLimits(int commandBytes, int replyBytes, int messageBytes, int format) {
    public static final String FRAME = "akka.remote.artery.advanced.maximum-frame-size";

    /** The bytes reserved in a frame for everything but the payload. */
    public static final int ENVELOPE_BYTES = 64 * 1024;

    public static final String COMMAND = "ringfence.leader.command-size";
    public static final String REPLY = "ringfence.reply-size";

    /** Artery silently drops a message whose payload is larger. */
    public static int messageBytes(Config config) {
        return (int) Math.min(Integer.MAX_VALUE, config.getBytes(FRAME) - ENVELOPE_BYTES);
    }

    public SizeLimits inFormat(int active) {
        return new SizeLimits(commandBytes, replyBytes, messageBytes, active);
    }

    /** The limit for an entity's state together with the names of its timers. */
    public int entityBytes() {
        return Math.max(commandBytes, replyBytes);
    }

    /** The setting that determines {@link #entityBytes}. */
    public String entitySetting() {
        return commandBytes > replyBytes ? COMMAND : REPLY;
    }

    /**
     * The limit for what brings an entity's state to a client. That has the key too, and may have
     * the fields that a stored state leaves out. By default it fits into a frame of 2 MiB.
     */
    public int stateReplyBytes() {
        long wanted = Math.min(messageBytes, 2L * entityBytes() - ENVELOPE_BYTES);
        return (int) Math.max(entityBytes(), wanted);
    }

    /** The limit for that reply of that codec. */
    public int bytesMax(Codec<?, ?> codec, Payload reply) {
        return codec instanceof MachineOfKinds.Commands<?, ?> kinds && kinds.hasState(reply)
                ? stateReplyBytes()
                : replyBytes;
    }

    /** Why a query cannot have that answer. */
    public Optional<String> answerRefusal(Codec<?, ?> codec, Payload answer) {
        int bytesMax = bytesMax(codec, answer);
        return answer.size() <= bytesMax
                ? Optional.empty()
                : Optional.of(exceeds("the answer has", answer.size(), bytesMax, REPLY));
    }

    /** The decision, or its rejection. */
    public <S> EncodedDecision<S> limited(S before, EncodedDecision<S> decided) {
        return limited(before, decided, "the decision", decided.sizeBytes(), 0, replyBytes);
    }

    /**
     * Like the other overload, for a decision of an entity.
     *
     * @param entryBytes the size of the decision if it logs the whole entity
     * @param storedBytes the part of that size which the limit for entities covers
     */
    public <S> EncodedDecision<S> limited(
            S before,
            EncodedDecision<S> decided,
            String subject,
            long entryBytes,
            long storedBytes,
            int replyBytesMax) {
        if (entryBytes <= commandBytes) return decided;
        Optional<String> why = refusal(decided.reply(), entryBytes, storedBytes, replyBytesMax);
        if (why.isPresent()) {
            return EncodedDecision.refused(subject + " is too large: " + why.get(), before);
        }
        if (Feature.LARGE_DECISIONS.isActive(format)) return decided;
        return EncodedDecision.awaitingUpgrade(
                exceeds(subject + " has", entryBytes, commandBytes, COMMAND)
                        + " until data format %d is active: ringfence status says what is missing"
                                .formatted(Feature.LARGE_DECISIONS.format()),
                before);
    }

    private Optional<String> refusal(
            Payload reply, long entryBytes, long storedBytes, int replyBytesMax) {
        if (reply.size() > replyBytesMax) {
            return Optional.of(
                    exceeds("its reply has", reply.size(), replyBytesMax, REPLY)
                            + ". Reply with less");
        }
        long otherBytes = entryBytes - storedBytes - reply.size();
        if (otherBytes > commandBytes) {
            return Optional.of(
                    exceeds("its events and effects have", otherBytes, commandBytes, COMMAND)
                            + ". Do less in one decision");
        }
        if (entryBytes <= messageBytes) return Optional.empty();
        return Optional.of(
                exceeds("its entry has", entryBytes, messageBytes, FRAME)
                        + ". Raise that setting on every node, or store and reply with less");
    }

    /** A clause such as "its reply has 9 bytes, and the limit is 8 bytes (the setting)". */
    public String exceeds(String subject, long bytes, int bytesMax, String setting) {
        // The frame size caps the other settings, so raising only those would not help.
        String cause = bytesMax < messageBytes ? setting : FRAME + " minus 64 KiB";
        return "%s %s bytes, and the limit is %s bytes (%s)"
                .formatted(subject, bytes, bytesMax, cause);
    }
}
