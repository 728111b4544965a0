package io.ringfence.persistence.internal.inspection;

/** An inspection cannot continue. The message is written for the operator. */
public final class InspectionFailure extends RuntimeException {
    InspectionFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
