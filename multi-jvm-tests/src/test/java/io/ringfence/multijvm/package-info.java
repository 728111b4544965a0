/**
 * Multi-JVM tests. Nodes start from {@code ringfence.jar}, each a JVM with its own PostgreSQL, and
 * are killed, paused and restarted while clients write over HTTP. The tests use only what any user
 * has: the command line, HTTP and signals.
 */
package io.ringfence.multijvm;
