package io.ringfence.api.internal;

/** Among the messages of an entity's decision, marks the deletion of that entity. */
public enum Deletion {
    DELETE_ENTITY
}
