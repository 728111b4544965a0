/** Hosts replicas in an Akka cluster; start with {@link io.ringfence.ReplicaHost}. */
package io.ringfence;
