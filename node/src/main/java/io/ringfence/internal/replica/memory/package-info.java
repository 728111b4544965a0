/** Measures the heap of a node, and divides its memory among buffers and logs. */
package io.ringfence.internal.replica.memory;
