/** Internal: timers and outboxes, as replicated state beside that of the state machine. */
package io.ringfence.protocol.internal.effects;
