package io.ringfence.api.internal;

import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Set;

/** Describes what a state machine or a codec threw, in a text of limited length. */
public final class FailureText {
    /** The length of the longest text in an entry or a response. */
    public static final int CHARS_MAX = 1_000;

    /** The prefix for a failure that is not a deliberate rejection. */
    public static final String ERROR = "state machine error: ";

    /** Leaves room for the sentence around a text. */
    private static final int PART_CHARS_MAX = 700;

    private static final List<Class<? extends Throwable>> PROGRAMMING_ERRORS =
            List.of(
                    Error.class,
                    ArithmeticException.class,
                    ArrayStoreException.class,
                    ClassCastException.class,
                    ConcurrentModificationException.class,
                    IndexOutOfBoundsException.class,
                    NegativeArraySizeException.class,
                    NullPointerException.class);

    /** Programming errors of later JDKs, Kotlin and Scala. */
    private static final List<String> PROGRAMMING_ERROR_NAMES =
            List.of(
                    "java.lang.MatchException",
                    "kotlin.NoWhenBranchMatchedException",
                    "kotlin.UninitializedPropertyAccessException",
                    "scala.MatchError");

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

    private FailureText() {}

    /** Whether its class is one that applications do not throw in order to reject a command. */
    public static boolean isProgrammingError(Throwable thrown) {
        for (Class<? extends Throwable> type : PROGRAMMING_ERRORS) {
            if (type.isInstance(thrown)) return true;
        }
        // Immutable collections throw this one without a message.
        if (thrown instanceof UnsupportedOperationException) return ownMessage(thrown) == null;
        return PROGRAMMING_ERROR_NAMES.contains(thrown.getClass().getName());
    }

    /** The message of a deliberate rejection; the class and the message of a programming error. */
    public static String of(Throwable thrown) {
        return truncate(untruncated(thrown), CHARS_MAX);
    }

    /** Like {@link #of}, but short enough to be part of a sentence. */
    public static String part(Throwable thrown) {
        return truncate(untruncated(thrown), PART_CHARS_MAX);
    }

    /** The class and the message, short enough to be a part of a sentence. */
    public static String withClass(Throwable thrown) {
        return truncate(classAndMessage(thrown), PART_CHARS_MAX);
    }

    private static String untruncated(Throwable thrown) {
        return isProgrammingError(thrown) ? ERROR + classAndMessage(thrown) : message(thrown);
    }

    private static String classAndMessage(Throwable thrown) {
        String message = ownMessage(thrown);
        return thrown.getClass().getName() + (message == null ? "" : ": " + message);
    }

    /** The untruncated message, or the class name if there is none. */
    public static String message(Throwable thrown) {
        String message = ownMessage(thrown);
        return message == null ? thrown.getClass().getName() : message;
    }

    /** A text that is equal on all replicas, if the state machine's own messages are. */
    public static String deterministic(Throwable thrown) {
        return JVM_EXCEPTIONS.contains(thrown.getClass())
                ? thrown.getClass().getName()
                : message(thrown);
    }

    private static String ownMessage(Throwable thrown) {
        try {
            return thrown.getMessage();
        } catch (Throwable e) {
            return thrown.getClass().getName()
                    + ", whose getMessage threw "
                    + e.getClass().getName();
        }
    }

    /** At most {@link #CHARS_MAX} characters. A longer text ends with its original length. */
    public static String truncate(String text) {
        return truncate(text, CHARS_MAX);
    }

    private static String truncate(String text, int charsMax) {
        if (text.length() <= charsMax) return text;
        String note = "... (" + text.length() + " characters)";
        int end = charsMax - note.length();
        if (Character.isHighSurrogate(text.charAt(end - 1))) end--;
        return text.substring(0, end) + note;
    }
}
