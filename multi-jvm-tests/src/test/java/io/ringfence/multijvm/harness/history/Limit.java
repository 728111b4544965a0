package io.ringfence.multijvm.harness.history;

import java.time.Duration;

/** The time and memory limits of a search. */
record Limit(int placesMax, Duration time, long beganNanos) {
    private static final int PLACES_MAX = 1_000_000;
    private static final Duration TIME = Duration.ofSeconds(30);

    static Limit fromNow() {
        return fromNow(PLACES_MAX);
    }

    static Limit fromNow(int placesMax) {
        return new Limit(placesMax, TIME, System.nanoTime());
    }

    boolean isReached(int places) {
        return places >= placesMax || System.nanoTime() - beganNanos > time.toNanos();
    }

    @Override
    public String toString() {
        return "could not be decided in %d s and %,d places".formatted(time.toSeconds(), placesMax);
    }
}
