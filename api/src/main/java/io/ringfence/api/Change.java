package io.ringfence.api;

import io.ringfence.protocol.EntryId;

/**
 * A change that one command made, as a watch delivers it.
 *
 * @param at the command's entry: a watch delivers each entry once, in ascending order
 * @param what the change, as the state machine describes it
 */
public record Change<R>(EntryId at, R what) {}
