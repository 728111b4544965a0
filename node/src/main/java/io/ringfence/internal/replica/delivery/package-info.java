/** Threads that run only on the leader's node: the application's tasks, and outbox deliveries. */
package io.ringfence.internal.replica.delivery;
