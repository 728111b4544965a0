package io.ringfence.protocol.internal;

/** A group's name, and a nonce from its bootstrap that tells groups of the same name apart. */
public record GroupId(String name, String nonce) {
    @Override
    public String toString() {
        return name + ":" + nonce;
    }
}
