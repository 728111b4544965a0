/** Timers and outboxes: replicated state beside the state of a state machine. */
package io.ringfence.protocol.effects;
