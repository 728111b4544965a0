/** Hosts replicas in an Akka cluster. Start with {@link io.ringfence.ReplicaHost}. */
package io.ringfence;
