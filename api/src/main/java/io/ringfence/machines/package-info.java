/**
 * The built-in state machines. Each has {@code machine()} for nodes that host a replica, and {@code
 * codec()} for clients of its group.
 */
package io.ringfence.machines;
