package io.ringfence.testkit;

import java.util.List;
import java.util.regex.Matcher;

/** A violated property, with the entry and the details. */
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Property property;
    private final long seed;
    private final String how;

    private Violation(Property property, long seed, String how) {
        super(property + "\n  " + how);
        this.property = property;
        this.seed = seed;
        this.how = how;
    }

    /** Each detail becomes one line of the message. */
    Violation(Property property, LogEntry at, String... details) {
        this(property, at.seed(), at + "\n  " + String.join("\n  ", details));
    }

    Violation causedBy(Throwable cause) {
        initCause(cause);
        return this;
    }

    /** The corresponding violation of an event-sourced state machine. */
    Violation ofEvents() {
        return new Violation(property.ofEvents(), seed, how).causedBy(this);
    }

    /** A violation that no single entry causes. */
    static Violation ofRun(Property property, long seed, String how) {
        return new Violation(property, seed, how);
    }

    /** A violation that does not depend on any command. */
    static Violation ofTypes(List<String> problems) {
        return new Violation(Property.TYPES_WORK, 0, String.join("\n  ", problems));
    }

    /** Adds the input that caused the violation, after the line that names the entry. */
    Violation with(String input) {
        String details = how.replaceFirst("\n", Matcher.quoteReplacement("\n  " + input + "\n"));
        return new Violation(property, seed, details).causedBy(this);
    }

    /** The complete failure message. */
    String failureMessage(Class<?> test) {
        String advice = property.advice().isEmpty() ? "" : "\n  " + property.advice();
        String message = "does not hold: " + printable(getMessage()) + advice;
        if (property == Property.TYPES_WORK) return message;
        return message
                + "\n  replay: mvn test -Dtest="
                + test.getSimpleName()
                + " -D"
                + MachineCheck.SEED
                + "="
                + seed;
    }

    /** Escapes lone surrogates and control characters, which a terminal would hide. */
    private static String printable(String text) {
        StringBuilder out = new StringBuilder();
        for (int c : text.codePoints().toArray()) {
            boolean hidden =
                    Character.getType(c) == Character.SURROGATE
                            || (Character.isISOControl(c) && c != '\n');
            out.append(hidden ? "\\u%04x".formatted(c) : Character.toString(c));
        }
        return out.toString();
    }
}
