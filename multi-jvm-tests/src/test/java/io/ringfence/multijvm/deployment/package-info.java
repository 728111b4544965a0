/** The ways to start a node: the launcher, the demo, manifests and Cluster Bootstrap. */
package io.ringfence.multijvm.deployment;
