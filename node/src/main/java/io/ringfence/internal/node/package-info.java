/** Internal: the parts of a node, which start its replicas and connect them to the cluster. */
package io.ringfence.internal.node;
