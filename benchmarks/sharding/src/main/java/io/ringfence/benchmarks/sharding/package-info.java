/** Akka Cluster Sharding with akka-persistence-jdbc, as a system to measure. */
package io.ringfence.benchmarks.sharding;
