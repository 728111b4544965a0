/**
 * Internal: the default JSON codecs, and the checks that a value is read back as it was written.
 * {@code JsonFormat}, {@code Difference} and {@code TypeCheck} apply to all codecs, and load
 * Jackson only for JSON codecs.
 */
package io.ringfence.api.internal.codec;
