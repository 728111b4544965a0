package io.ringfence.api.internal.values;

/**
 * A JSON codec wrote a value, and then read back another value or none. The testkit reports this as
 * a mistake, while any other exception of an encoder is a valid rejection.
 */
public final class ReadBackFailure extends IllegalArgumentException {
    public ReadBackFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
