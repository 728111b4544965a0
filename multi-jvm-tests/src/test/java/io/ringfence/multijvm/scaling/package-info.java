/** One state machine in several partitions, on a changing number of nodes. */
package io.ringfence.multijvm.scaling;
