/** Internal: the kinds of entity as one state machine, and their storage. */
package io.ringfence.internal.replica.entity;
