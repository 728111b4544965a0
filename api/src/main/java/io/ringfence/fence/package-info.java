/**
 * Durable fences for any service: {@link io.ringfence.fence.TokenFenceTable} for data that a lease
 * protects, and fences that compare only terms. They need only the JDK, and a JDBC driver for a
 * table.
 */
package io.ringfence.fence;
