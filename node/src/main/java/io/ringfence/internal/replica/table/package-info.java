/** Internal: follows the log of a partition into a table of states (ADR 0082). */
package io.ringfence.internal.replica.table;
