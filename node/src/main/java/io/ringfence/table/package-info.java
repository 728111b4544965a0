/** Keeps the states of entities in PostgreSQL: see {@link io.ringfence.table.StateTable}. */
package io.ringfence.table;
