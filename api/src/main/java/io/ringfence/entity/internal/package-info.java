/**
 * Runs several kinds of entity as one partitioned state machine (ADR 0074). Not API. The module
 * {@code api} has the kinds and their codecs, which clients need too. The module {@code node} adds
 * {@code EntityMachine}, and {@code EntityStorage}, which keeps its state in files.
 */
package io.ringfence.entity.internal;
