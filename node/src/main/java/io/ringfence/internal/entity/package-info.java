/**
 * Entities on a replica (ADR 0074). {@code EntityMachine} runs their kinds as one partitioned state
 * machine, and {@code EntityStorage} keeps its state in the files of the package {@code store}.
 */
package io.ringfence.internal.entity;
