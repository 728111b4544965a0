package io.ringfence.internal.replica.context;

import io.ringfence.api.internal.FailureText;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Describes an exception, such as one that a state machine threw, in one line. */
public final class ExceptionText {
    /** The sentences that quote an exception. The groups are the text before and after it. */
    private static final List<Pattern> QUOTES =
            Stream.of(
                            "( threw [\\w.$]+): .*( for an event that|, which may not happen)",
                            "( cannot be decoded) \\(.*\\)(\\. Either |\\. If a name in retired)",
                            "( cannot be decoded: [\\w.$]+): .*(; nothing was changed)",
                            "( that wait in the outbox [^(]*) \\(.*\\)(\\. Go back to )",
                            "( that other nodes still use): .*($)",
                            "(the snapshot at [^(]*\\([\\w.$]+): .*"
                                    + "(\\)\\. The log is|\\)\\. This replica keeps)")
                    .map(regex -> Pattern.compile(regex, Pattern.DOTALL))
                    .toList();

    private ExceptionText() {}

    /** A text of the status, without the messages of what the application's code has thrown. */
    public static String withoutMessages(String text) {
        String rest = text;
        for (Pattern quote : QUOTES) rest = quote.matcher(rest).replaceAll("$1$2");
        return rest;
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

    /**
     * The text that a session stores for an exception. Replicas compare digests of these texts, so
     * only a new data format may change them.
     */
    public static String forSession(Throwable e) {
        // The messages of these exceptions differ between JDK versions.
        if (FailureText.isProgrammingError(e)) return FailureText.ERROR + e.getClass().getName();
        return FailureText.of(e);
    }
}
