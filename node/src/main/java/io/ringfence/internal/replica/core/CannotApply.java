package io.ringfence.internal.replica.core;

import io.ringfence.api.internal.FailureText;
import java.util.Optional;

/**
 * This replica cannot apply an entry that other replicas may apply. It halts before the entry,
 * because it would otherwise reach another state than they do. The message gives the cause, and
 * says what to do.
 */
final class CannotApply extends RuntimeException {
    private static final String LATER = "the entry needs a later release than this one";

    private CannotApply(String message) {
        super(message);
    }

    /** What could not be decoded, and why; empty for any other failure. */
    Optional<String> undecoded() {
        return Optional.ofNullable(getCause())
                .map(e -> "it cannot be decoded (" + FailureText.part(e) + ")");
    }

    /** Whether another JVM, with another stack, heap or class path, might not have thrown it. */
    static boolean dependsOnJvm(Throwable thrown) {
        return thrown instanceof VirtualMachineError || thrown instanceof LinkageError;
    }

    static CannotApply ofVersion(int version, int known) {
        return new CannotApply(
                LATER
                        + ": the group uses version "
                        + version
                        + " of the state machine, and this release knows up to version "
                        + known
                        + ". This is a rollback, and an active version cannot be taken back. Start"
                        + " the later release on this node");
    }

    static CannotApply ofFormat(int format, int known) {
        return new CannotApply(
                "the group uses data format "
                        + format
                        + ", and this build knows the formats up to "
                        + known
                        + ". This is a rollback, and an active format cannot be taken back. This"
                        + " node needs a later release of Ringfence");
    }

    static CannotApply ofEvents() {
        return new CannotApply(
                LATER
                        + ": it contains events, and the state machine here is not event-sourced."
                        + " Start the later release on this node");
    }

    /** {@code what} is "a command" or "an event". */
    static CannotApply unreadable(String what, Throwable thrown) {
        if (dependsOnJvm(thrown)) return ofJvm("decoding " + what, thrown);
        CannotApply failure =
                new CannotApply(
                        what
                                + " cannot be decoded ("
                                + FailureText.part(thrown)
                                + "). Either "
                                + LATER
                                + ", or the codec cannot read what it wrote. Start the release that"
                                + " the leader ran; if this node runs it already, correct the"
                                + " codec");
        failure.initCause(thrown);
        return failure;
    }

    /** The leader applied the event, or it would not be in the log. */
    static CannotApply inapplicable(Throwable thrown) {
        if (dependsOnJvm(thrown)) return ofJvm("applying an event", thrown);
        return new CannotApply(
                "apply threw "
                        + FailureText.withClass(thrown)
                        + " for an event that the leader applied. Either "
                        + LATER
                        + ", or apply has another result here than on the leader. Start the release"
                        + " that the leader ran; if this node runs it already, correct apply");
    }

    /** {@code call} describes the failed call, such as "applying a command". */
    static CannotApply ofJvm(String call, Throwable thrown) {
        return new CannotApply(
                call
                        + " threw "
                        + FailureText.withClass(thrown)
                        + ", which may not happen on other nodes. "
                        + remedy(thrown)
                        + ". If that does not help, see \"A replica has halted\" in"
                        + " docs/operate/when-something-is-wrong.md");
    }

    private static String remedy(Throwable thrown) {
        if (thrown instanceof StackOverflowError) {
            return "Restart this node with a larger stack (-Xss)";
        }
        if (thrown instanceof OutOfMemoryError) {
            return "Restart this node with a larger heap (-Xmx)";
        }
        if (thrown instanceof LinkageError) return "Check the class path, and restart this node";
        return "Restart this node";
    }
}
