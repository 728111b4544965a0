package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Payload;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * Decides which messages between partitions await an upgrade. The key of a message is its last
 * letter. A capital letter makes it new, so that it cannot be decided during a rollout.
 */
final class SimRollout {
    static final String FEATURE = "held messages";

    static final String PAIRS = "pairs of keys";

    private static final String LETTERS = "AaaBbbccdd";
    private static final int STEPS_PER_CHANGE = 150;

    /** So few that they never fill the outbox of held messages. */
    private static final String FIRST_OF_A_STALL = "AaAaa";

    private static final String REST_OF_A_STALL = "bcd";

    private enum Phase {
        OVER,
        ROLLING,
        STALLED
    }

    private final boolean active;
    private final boolean pairs;
    private final SplittableRandom chance;
    private Phase phase = Phase.OVER;
    private int sentInStall;

    SimRollout(SimChance draws) {
        this.active = draws.has(FEATURE, 60);
        this.pairs = active && draws.has(PAIRS, 70);
        this.chance = draws.of(FEATURE);
    }

    static String keyOf(Payload message) {
        return message.utf8().substring(message.size() - 1).toLowerCase(Locale.ROOT);
    }

    static boolean isNew(Payload message) {
        return !message.utf8().endsWith(keyOf(message));
    }

    boolean isActive() {
        return active;
    }

    /** Whether the data format records the pair of each message. */
    boolean hasPairs() {
        return pairs;
    }

    /** With rollouts, the faulty release is the one that rolls out. */
    boolean mayFail() {
        return !active || phase == Phase.ROLLING;
    }

    boolean isOver() {
        return phase == Phase.OVER;
    }

    /** Rollouts take three quarters of the time. */
    void onFaultyStep() {
        if (active && chance.nextInt(STEPS_PER_CHANGE) < (isOver() ? 3 : 1)) {
            phase = isOver() ? Phase.ROLLING : Phase.OVER;
        }
    }

    /** Starts a rollout in which a few messages of one key wait. */
    void stall() {
        phase = Phase.STALLED;
        sentInStall = 0;
    }

    void finish() {
        phase = Phase.OVER;
    }

    /** The letter of the next message. */
    char letter() {
        if (!active) return 'x';
        if (phase != Phase.STALLED) return anyOf(LETTERS);
        return sentInStall < FIRST_OF_A_STALL.length()
                ? FIRST_OF_A_STALL.charAt(sentInStall++)
                : anyOf(REST_OF_A_STALL);
    }

    private char anyOf(String letters) {
        return letters.charAt(chance.nextInt(letters.length()));
    }
}
