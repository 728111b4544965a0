package io.ringfence.api;

/** A request was rejected, or its outcome is unknown: {@link #outcome} tells these two apart. */
public final class NotDone extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Outcome<?> outcome;

    /** The outcome must be {@code Rejected} or {@code Unknown}. */
    public NotDone(Outcome<?> outcome) {
        super(describe(outcome));
        this.outcome = outcome;
    }

    private static String describe(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> o
                ? "rejected: " + o.rejection().reason()
                : "unknown: " + ((Outcome.Unknown<?>) outcome).reason();
    }

    /** {@code Rejected} or {@code Unknown}. */
    public Outcome<?> outcome() {
        return outcome;
    }
}
