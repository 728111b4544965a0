package io.ringfence.protocol;

/**
 * The identity of a replica's journal. A wiped replica draws a new nonce at its first start. A
 * replica that quarantines itself keeps its nonce, and starts the next generation. In both cases
 * its earlier votes and acknowledgements name another incarnation, and do not count once it is
 * readmitted.
 *
 * @param nonce drawn at random at the first start on an empty journal
 * @param generation how often this journal was quarantined
 */
public record Incarnation(String nonce, int generation) {
    public Incarnation {
        if (nonce.isEmpty() || generation < 0) {
            throw new IllegalArgumentException("invalid incarnation: " + nonce + "." + generation);
        }
    }

    public static Incarnation first(String nonce) {
        return new Incarnation(nonce, 0);
    }

    public Incarnation next() {
        return new Incarnation(nonce, generation + 1);
    }

    @Override
    public String toString() {
        return generation == 0 ? nonce : nonce + "." + generation;
    }
}
