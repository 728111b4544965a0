/** Networks that fail between nodes. */
package io.ringfence.multijvm.partitions;
