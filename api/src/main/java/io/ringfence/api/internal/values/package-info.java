/** Compares a value with its decoded copy, and describes the difference. */
package io.ringfence.api.internal.values;
