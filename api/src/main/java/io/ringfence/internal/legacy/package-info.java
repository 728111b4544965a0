/**
 * Internal: reads the snapshots and replays the entries of the data formats below 5 (ADR 0049). No
 * leader serves in those formats, but every log begins in format 0.
 *
 * <p>Replicas start from different snapshots and compare their digests, so a replay must give the
 * same bytes as the build that first applied the entry. Change nothing here that has an effect on
 * states, replies or the texts of failures.
 */
package io.ringfence.internal.legacy;
