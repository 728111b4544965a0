package io.ringfence.internal.context;

import io.ringfence.api.internal.FailureText;
import io.ringfence.protocol.format.Feature;
import java.util.Set;

/** Describes an exception, such as one that a state machine threw, in one line. */
public final class ExceptionText {
    /**
     * Exceptions that the JVM throws itself. JIT-compiled code may omit their message, starting at
     * a different time on each replica.
     */
    private static final Set<Class<?>> JVM_EXCEPTIONS =
            Set.of(
                    ArithmeticException.class,
                    ArrayIndexOutOfBoundsException.class,
                    ArrayStoreException.class,
                    ClassCastException.class,
                    NegativeArraySizeException.class,
                    NullPointerException.class);

    private ExceptionText() {}

    /**
     * A text that may say why a replica has halted or a snapshot failed, without what was thrown.
     */
    public static String withoutMessages(String text) {
        return text.replaceAll(
                        "(?s)( threw [\\w.$]+): .*( for an event that|, which may not happen)",
                        "$1$2")
                .replaceAll("(?s)( cannot be decoded) \\(.*\\)(\\. Either )", "$1$2")
                .replaceAll(
                        "(the snapshot at [^(]*\\([\\w.$]+): .*(\\)\\. (The log is|This replica"
                                + " keeps))",
                        "$1$2");
    }

    /** A human-readable message. */
    public static String message(Throwable e) {
        return FailureText.message(e);
    }

    /** The reason for rejecting a command that the leader's codec cannot decode. */
    public static String unreadable(Throwable e) {
        if (FailureText.isProgrammingError(e)) return FailureText.of(e);
        return "the release on the leader's node cannot read this command ("
                + FailureText.part(e)
                + "). If a later one can, send it again once all nodes run that";
    }

    /** A text that is equal on all replicas, if the state machine's own messages are. */
    public static String deterministic(Throwable e) {
        return JVM_EXCEPTIONS.contains(e.getClass()) ? e.getClass().getName() : message(e);
    }

    /**
     * The text that a session stores for an exception. Replicas compare digests of these texts, so
     * the text for a given data format must never change.
     */
    public static String forSession(Throwable e, int format) {
        // Builds that know only the first format fail on anything but a RuntimeException.
        boolean first = !Feature.FAILURE_TEXTS.isActive(format);
        if (first && e instanceof RuntimeException) return deterministic(e);
        // The messages of these exceptions differ between JDK versions.
        if (FailureText.isProgrammingError(e)) return FailureText.ERROR + e.getClass().getName();
        return FailureText.of(e);
    }
}
