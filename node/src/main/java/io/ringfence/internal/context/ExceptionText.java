package io.ringfence.internal.context;

import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.codec.DataFormat;
import java.util.Set;

/** Describes an exception, such as one that a state machine threw, in one line. */
public final class ExceptionText {
    /**
     * Exceptions that the JVM throws itself. Compiled code may leave their message out, at a
     * different time on each replica.
     */
    private static final Set<Class<?>> OF_THE_JVM =
            Set.of(
                    ArithmeticException.class,
                    ArrayIndexOutOfBoundsException.class,
                    ArrayStoreException.class,
                    ClassCastException.class,
                    NegativeArraySizeException.class,
                    NullPointerException.class);

    private ExceptionText() {}

    /** A sentence for people. */
    public static String plainly(Throwable e) {
        return FailureText.message(e);
    }

    /** Why the leader refuses a command that its codec cannot read. */
    public static String unreadable(Throwable e) {
        if (FailureText.isProgrammingError(e)) return FailureText.of(e);
        return "the release on the leader's node cannot read this command ("
                + FailureText.part(e)
                + "). If a later one can, send it again once all nodes run that";
    }

    /** The same on every replica, if what the machine itself says is. */
    public static String steadily(Throwable e) {
        return OF_THE_JVM.contains(e.getClass()) ? e.getClass().getName() : plainly(e);
    }

    /**
     * What a session remembers of an exception. Replicas compare digests of these texts, so the
     * text of a data format must never change.
     */
    public static String remembered(Throwable e, int format) {
        // Builds that know only the first format fail on anything but a RuntimeException.
        if (format == DataFormat.FIRST && e instanceof RuntimeException) return steadily(e);
        // The messages of these differ from one JDK to the next.
        if (FailureText.isProgrammingError(e)) return FailureText.ERROR + e.getClass().getName();
        return FailureText.of(e);
    }
}
