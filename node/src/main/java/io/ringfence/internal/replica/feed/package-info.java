/** Reads the feed of a partition of entities, from its log and its segments (ADR 0092). */
package io.ringfence.internal.replica.feed;
