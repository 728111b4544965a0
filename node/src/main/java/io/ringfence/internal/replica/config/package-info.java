/** Reads and validates the settings of a node. */
package io.ringfence.internal.replica.config;
