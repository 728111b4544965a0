/** The commands for keys, leases and locks. */
package io.ringfence.app.internal.registry;
