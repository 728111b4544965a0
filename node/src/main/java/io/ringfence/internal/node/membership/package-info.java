/** Cluster membership: which node hosts which replica, failure detection, and downing. */
package io.ringfence.internal.node.membership;
