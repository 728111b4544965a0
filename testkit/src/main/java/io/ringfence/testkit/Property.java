package io.ringfence.testkit;

/** A property that a state machine needs to be replicated safely. A failed check names it. */
enum Property {
    TYPES_WORK("every type can be written and read back", ""),
    COMMANDS_SURVIVE("a command survives its codec", Property.LOSSLESS),
    REPLIES_SURVIVE("a reply survives its codec", Property.LOSSLESS),
    NO_NULL_RESULT(
            "a state machine never returns null",
            "return a value, such as an empty record, or reject the command with an exception"),
    NO_PROGRAMMING_ERROR(
            "no command causes a programming error",
            "fix the error, or reject such a command with an IllegalArgumentException"),
    SIZES_FIT(
            "commands, decisions, replies and entities fit the size limits of a node",
            "keep less in one place, or raise the limit in application.conf"),
    COMMANDS_FINISH(
            "every command finishes",
            "a slow command blocks its group: reject values that cause this much work"),
    SNAPSHOTS_ARE_STEADY(
            "a state gives the same snapshot each time",
            "are records made in the order of a HashMap, or of something random?"),
    STATE_IS_KEPT(
            "apply does not mutate the state that it was given",
            "return a new state instead: immutable collections help"),
    EXCEPTIONS_CHANGE_NOTHING(
            "an exception leaves the state as it was",
            "was the state changed before the command was rejected?"),
    QUERIES_CHANGE_NOTHING(
            "a query leaves the state as it was", "use a command to change the state"),
    REPEATABLE(
            "the same command on the same state gives the same result",
            "does it read a clock, draw a random number, or depend on the order of a HashMap or"
                    + " HashSet?"),
    CLOCKLESS(
            "the same commands give the same results later",
            "does it read a clock? The time is context.timeMillis()"),
    STATE_IS_ALL(
            "a machine keeps nothing outside of its state",
            "does it have fields that change? They are in no snapshot"),
    SNAPSHOTS_RESTORE(
            "a snapshot restores an equal state",
            "write and read every field, and restore the order and comparator of each collection."
                    + " If a snapshot cannot hold this value, reject the command that stores it"),
    RESTORED_GOES_ON(
            "a restored state behaves like the original",
            "does the snapshot leave out a field or a comparator? Does apply iterate over a"
                + " HashMap, HashSet or HashTreePMap? A restore changes their order: use a sorted"
                + " one"),
    REPLICAS_AGREE(
            "all replicas of a group get the same results",
            "does something outlive a restart, or come from elsewhere than from the log?"),
    JVMS_AGREE("every JVM gets the same results", ""),

    // For event-sourced state machines.

    DECIDING_CHANGES_NOTHING(
            "decide does not mutate the state that it was given",
            "return events, and let apply make the new state"),
    TIMERS_FIRE(
            "every timer fires",
            "a group would postpone this timer for ever: handle its key in onTimer, or cancel the"
                    + " timer"),
    TIMERS_ARE_KNOWN(
            "an entity acts only on the timers that it has scheduled",
            "after a rollback, onTimer gets the timers of the later release. Check the timer's"
                    + " name, and return Decision.reply(null) for an unknown one"),
    COMMANDS_HAVE_KEYS("every command has a key", ""),
    MESSAGES_ARE_DECIDED(
            "no message throws",
            "a partition would park it as a dead letter, and hold its sender's later messages:"
                    + " decide on a refusal, and send something back"),
    MESSAGES_END("messages end", "do two decisions send commands to each other for ever?"),
    INVARIANT_HOLDS(
            "the invariant holds when no message is in flight",
            "messages from different partitions arrive in any order, and after later commands"),
    EVENTS_SURVIVE("an event survives its codec", Property.LOSSLESS),
    EVENTS_REPEATABLE(
            "the same event on the same state gives the same result",
            "does apply read a clock, draw a random number, or depend on the order of a HashMap or"
                    + " HashSet? Draw random values in decide, and put them in the event"),
    EVENTS_CLOCKLESS(
            "the same events give the same results later",
            "does apply read a clock? decide may, and puts the time into the event");

    private static final String LOSSLESS =
            "make the codec, with its Jackson annotations and modules, preserve this value, or"
                    + " reject the value with an exception in the constructor or the encoder";

    private final String sentence;
    private final String advice;

    Property(String sentence, String advice) {
        this.sentence = sentence;
        this.advice = advice;
    }

    /** The corresponding property of an event-sourced state machine. */
    Property ofEvents() {
        return switch (this) {
            case COMMANDS_SURVIVE -> EVENTS_SURVIVE;
            case REPEATABLE -> EVENTS_REPEATABLE;
            case CLOCKLESS -> EVENTS_CLOCKLESS;
            default -> this;
        };
    }

    /** What to look for when it is violated; may be empty. */
    String advice() {
        return advice;
    }

    @Override
    public String toString() {
        return sentence;
    }
}
