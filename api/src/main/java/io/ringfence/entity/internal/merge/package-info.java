/** Keeps what a migration drops from a stored state, until its release is active (ADR 0079). */
package io.ringfence.entity.internal.merge;
