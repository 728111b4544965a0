/**
 * State machines that come with Ringfence, each with {@code machine()} for who hosts a replica and
 * {@code codec()} for who talks to its group.
 */
package io.ringfence.machines;
