package io.ringfence.testkit;

/** What a history file contains, and the advice to give when its results change. */
enum HistoryKind {
    COMMANDS(". Raise version(), and keep the old rule for version %d."),
    COMMANDS_OF_EARLIER_VERSIONS(". Keep the old rule for version %d."),
    /** The state machine has since become event-sourced. */
    COMMANDS_BEFORE_EVENTS(
            ": replicas decide again on commands from before there were events, so the release that"
                    + " brings events changes no rule."),
    EVENTS(": a released event keeps its meaning; give the new one a name of its own.");

    private static final String UNRELEASED =
            "If no release has that yet, delete this part of the file, up to the next empty line:"
                    + " the next run writes it again";
    private static final String OBSOLETE =
            "If no replica has such commands any more, delete the file and the old rule";

    private final String remedy;

    HistoryKind(String remedy) {
        this.remedy = remedy;
    }

    /** Completes the message about an entry whose result has changed. */
    String remedy(int version) {
        return remedy.formatted(version);
    }

    /** Explains in which case the change is acceptable. */
    String exception() {
        return this == COMMANDS || this == EVENTS ? UNRELEASED : OBSOLETE;
    }

    /** The name of the JSON field with the entry's payload. */
    String content() {
        return this == EVENTS ? "event" : "command";
    }

    /** The word for an entry in messages. */
    String entry() {
        return this == EVENTS ? "event" : "entry";
    }
}
