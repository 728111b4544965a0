package io.ringfence.testkit;

/**
 * The result of applying an entry.
 *
 * @param stateDigest the digest of the resulting state's snapshot
 * @param replyDigest the digest of the command's and the query's replies or exception messages
 * @param state converted to text only when a message needs it
 * @param reply converted to text only when a message needs it
 */
record Result(String stateDigest, String replyDigest, Object state, Object reply) {
    private static final int TEXT_MAX = 300;

    boolean same(Result other) {
        return stateDigest.equals(other.stateDigest) && replyDigest.equals(other.replyDigest);
    }

    /** Requires an identical result. {@code then} describes how the other one was produced. */
    void requireSame(Result other, Property property, LogEntry at, String then) {
        if (same(other)) return;
        boolean replies = !replyDigest.equals(other.replyDigest);
        throw new Violation(
                property,
                at,
                replies ? "the reply differs" : "the state differs",
                "first: " + (replies ? text(reply) : stateText()),
                then + ": " + (replies ? text(other.reply) : other.stateText()));
    }

    /** The text of a state may lack parts that its snapshot has. */
    private String stateText() {
        return text(state) + " [" + stateDigest.substring(0, 8) + "]";
    }

    /** Shortened for messages. */
    static String text(Object value) {
        String text = String.valueOf(value);
        return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "…";
    }
}
