/** Runs several kinds of entity as one partitioned state machine (ADR 0074). Not API. */
package io.ringfence.entity.internal;
