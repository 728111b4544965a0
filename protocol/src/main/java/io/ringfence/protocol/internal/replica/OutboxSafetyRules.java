package io.ringfence.protocol.internal.replica;

/** The {@link SafetyRules} for outboxes and messages. */
public abstract class OutboxSafetyRules extends TimerSafetyRules {

    OutboxSafetyRules() {}

    /**
     * Whether a decision waits while the messages to its receivers fill their limit. Only new work
     * may: messages that wait for each other's room never drain (ADR 0069).
     *
     * @param accepted whether the decision is on a message, or on a handler's command
     */
    public boolean waitsForReceivers(boolean accepted) {
        return !accepted;
    }

    /** A frozen partition takes messages, but no commands of clients (ADR 0076). */
    public boolean heedsFreeze(boolean message) {
        return !message;
    }

    /** An acknowledgement from before a rewind would skip what is to be read again (ADR 0092). */
    public boolean ignoresAcknowledgement(boolean precedesRewind) {
        return precedesRewind;
    }

    /** A handler's command is decided only for the first delivery of its event (ADR 0092). */
    public boolean dropsCommand(boolean eventIsRepeated) {
        return eventIsRepeated;
    }

    /** The error of a dead letter takes only the room that its outbox has (ADR 0065). */
    public boolean shortensErrors() {
        return true;
    }

    /** No stored message passes one that it follows, so retries may arrive in any order. */
    public boolean keepsHeld(boolean behindAnother) {
        return behindAnother;
    }
}
