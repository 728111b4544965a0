/** A complete group on one machine, for trying out Ringfence and its failover. */
package io.ringfence.app.internal.demo;
