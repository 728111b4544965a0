/**
 * The default JSON, and the checks that a value is read back as it was written. No API: it changes
 * without notice.
 *
 * <p>{@code DataFormat}, {@code Difference} and {@code TypeCheck} apply to all codecs, and load
 * Jackson only for JSON codecs.
 */
package io.ringfence.api.internal.codec;
