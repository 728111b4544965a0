/** The leader of a group: its start, its pending requests, and leadership transfer. */
package io.ringfence.internal.replica.leader;
