/** Internal: what tells a group from earlier and later groups of the same name. */
package io.ringfence.protocol.internal.identity;
