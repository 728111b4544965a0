/** Membership changes, read-only replicas and nodes that change their address. */
package io.ringfence.multijvm.members;
