package io.ringfence.entity.internal.store;

import java.util.Iterator;
import java.util.Map;
import org.pcollections.TreePMap;

/** The entities of one partition, as bytes by their ids. Immutable. */
public final class EntityMap {
    private final TreePMap<String, byte[]> values;

    private EntityMap(TreePMap<String, byte[]> values) {
        this.values = values;
    }

    public static EntityMap empty() {
        return new EntityMap(TreePMap.empty());
    }

    /** Null if the entity does not exist. */
    public byte[] get(String id) {
        return values.get(id);
    }

    /** A null value removes the entity. */
    public EntityMap with(String id, byte[] value) {
        return new EntityMap(value == null ? values.minus(id) : values.plus(id, value));
    }

    /** The entities from that id on, in the order of their ids. */
    public Iterator<Map.Entry<String, byte[]>> from(String id) {
        return values.tailMap(id).entrySet().iterator();
    }
}
