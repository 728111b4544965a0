/**
 * What all actors of a group on one node share: settings, clocks, the state that other threads
 * read, metrics.
 */
package io.ringfence.internal.replica.context;
