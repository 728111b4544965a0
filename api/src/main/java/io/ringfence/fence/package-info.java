/**
 * Fences that outlive their process, for any service at its own boundary: {@link
 * io.ringfence.fence.TokenFenceTable} for what a lease guards, and those that compare terms alone.
 * Needs the JDK, and for a table the database's driver.
 */
package io.ringfence.fence;
