package io.ringfence.protocol.internal.log;

/** Converts entries to bytes and back. With it, a {@link Log} keeps its older entries as bytes. */
public interface EntryFormat {
    byte[] encode(Entry entry);

    /** The entry keeps the array, so the caller must not change it. */
    Entry decode(byte[] bytes);
}
