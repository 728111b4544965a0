/** The Micrometer meters of a group. */
package io.ringfence.internal.replica.metrics;
