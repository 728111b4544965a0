package io.ringfence.app.internal.support;

import java.util.stream.Collectors;

/** Ends a command with an exit code and a one-line message for the user. */
public final class CommandFailure extends RuntimeException {
    private final int exit;

    public CommandFailure(int exit, String line) {
        super(line, null, false, false);
        this.exit = exit;
    }

    /** Fails with a usage error if the option's value is out of range. */
    public static void requireBetween(String option, long value, long min, long max) {
        if (value >= min && value <= max) return;
        throw new CommandFailure(
                Exit.USAGE, option + " must be from " + min + " to " + max + ", but was " + value);
    }

    /** The message without control characters, because it may quote user input. */
    public String line() {
        return "ringfence: "
                + getMessage().lines().map(Table::plain).collect(Collectors.joining("\n"));
    }

    public int exit() {
        return exit;
    }
}
