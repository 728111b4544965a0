package io.ringfence.protocol;

/** The members of a group, and the entry that set this membership. */
public record NamedMembers(Members members, EntryId at) {}
