package io.ringfence.persistence.inspection;

/** An inspection cannot continue. The message is written for the operator. */
public final class InspectionFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InspectionFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
