package io.ringfence.protocol;

/** The members of a group, and the entry that named them. */
public record NamedMembers(Members members, EntryId at) {}
