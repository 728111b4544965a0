package io.ringfence.testkit;

import java.util.List;
import java.util.regex.Matcher;

/** A property that does not hold of a machine: where that shows, and how. */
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

    /**
     * @param details one line each
     */
    Violation(Property property, LogEntry at, String... details) {
        this(property, at.seed(), at + "\n  " + String.join("\n  ", details));
    }

    /** The same with another's stack. */
    Violation(Property property, LogEntry at, RuntimeException cause) {
        this(property, at, cause.toString());
        initCause(cause);
    }

    /** The same of a machine whose log has events. */
    Violation ofEvents() {
        Violation same = new Violation(property.ofEvents(), seed, how);
        same.initCause(this);
        return same;
    }

    /** A violation that does not depend on any command. */
    static Violation ofTypes(List<String> problems) {
        return new Violation(Property.TYPES_WORK, 0, String.join("\n  ", problems));
    }

    /** The same with the input that caused it, after the line that names the entry. */
    Violation with(String input) {
        String details = how.replaceFirst("\n", Matcher.quoteReplacement("\n  " + input + "\n"));
        Violation same = new Violation(property, seed, details);
        same.initCause(this);
        return same;
    }

    /** The whole message, for the author of the test. */
    String told(Class<?> test) {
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
