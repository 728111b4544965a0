/** Shows the entries, the state, the timers and the outboxes of a running replica as JSON. */
package io.ringfence.internal.replica.inspect;
