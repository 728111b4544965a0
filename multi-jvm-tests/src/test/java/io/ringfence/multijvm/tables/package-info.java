/** Tables of states, and their histories, under faults of the nodes and of the database. */
package io.ringfence.multijvm.tables;
