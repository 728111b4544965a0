/** Backups, and recovery from the loss of a majority. */
package io.ringfence.multijvm.recovery;
