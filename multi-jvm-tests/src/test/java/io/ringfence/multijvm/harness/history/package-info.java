/**
 * What clients asked and were told, and when; and whether that can be: {@code History} is what was
 * recorded, {@code Model} what a register or a counter may answer, {@code Checker} looks for an
 * order that explains it. Nothing here knows of a cluster.
 */
package io.ringfence.multijvm.harness.history;
