package io.ringfence.api.internal.codec;

import java.util.Optional;

/** A value cannot be read or stored until nodes run a later release. Nothing is wrong with it. */
public final class AwaitsUpgrade extends IllegalArgumentException {
    private final String unknown;
    private final String entity;

    private AwaitsUpgrade(String message, String unknown, String entity, Throwable cause) {
        super(message, cause);
        this.unknown = unknown;
        this.entity = entity;
    }

    /** This release lacks that name, such as "the field Order.note". The cause may be null. */
    public static AwaitsUpgrade ofUnknown(String name, Throwable cause) {
        return new AwaitsUpgrade("this release does not know " + name, name, null, cause);
    }

    /** The releases of other nodes could not read the value. */
    public static AwaitsUpgrade ofOthers(String why, Throwable cause) {
        return new AwaitsUpgrade(why, null, null, cause);
    }

    /** The same failure to read, in the entity with that id. */
    public AwaitsUpgrade in(String id) {
        return new AwaitsUpgrade(
                "the entity " + id + " needs a later release, because " + getMessage(),
                unknown,
                id,
                getCause());
    }

    /** Empty if other nodes have to be upgraded, and not this one. */
    public Optional<String> unknown() {
        return Optional.ofNullable(unknown);
    }

    public Optional<String> entity() {
        return Optional.ofNullable(entity);
    }
}
