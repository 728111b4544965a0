/**
 * The built-in state machines; start with {@link io.ringfence.machines.Suite}, which has keys,
 * leases and timestamps. Each has {@code machine()} for nodes that host a replica, and {@code
 * codec()} for clients of its group.
 */
package io.ringfence.machines;
