package carts;

/** Marks what Akka serializes with Jackson CBOR. */
public interface Cbor {}
