/** Restarts of one node, of a majority and of all nodes. */
package io.ringfence.multijvm.restarts;
