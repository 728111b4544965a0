/**
 * What services compile against that use a group: its client, outcomes and codecs; and what a state
 * machine is, for whoever writes one.
 */
package io.ringfence.api;
