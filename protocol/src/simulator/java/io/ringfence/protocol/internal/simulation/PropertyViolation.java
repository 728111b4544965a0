package io.ringfence.protocol.internal.simulation;

/** A safety or liveness property was violated in a simulation run. */
final class PropertyViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String property;

    PropertyViolation(String property, String details) {
        super(property + ": " + details);
        this.property = property;
    }

    String property() {
        return property;
    }
}
