package io.ringfence.app.command.support;

import java.util.stream.Collectors;

/** Ends a command with an exit code; the message is one line for people, shown as it is. */
public final class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exit;

    public CommandFailure(int exit, String line) {
        super(line, null, false, false);
        this.exit = exit;
    }

    /** An option whose value is out of its bounds. */
    public static void requireBetween(String option, long value, long min, long max) {
        if (value >= min && value <= max) return;
        throw new CommandFailure(
                Exit.USAGE, option + " must be from " + min + " to " + max + ", but was " + value);
    }

    /** The message for a terminal. It may quote what users wrote. */
    public String line() {
        return "ringfence: "
                + getMessage().lines().map(Table::plain).collect(Collectors.joining("\n"));
    }

    public int exit() {
        return exit;
    }
}
