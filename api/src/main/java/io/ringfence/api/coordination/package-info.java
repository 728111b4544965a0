/** Akka's own coordination lease, held in a Ringfence group. */
package io.ringfence.api.coordination;
