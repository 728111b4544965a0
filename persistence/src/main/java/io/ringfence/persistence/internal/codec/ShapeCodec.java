package io.ringfence.persistence.internal.codec;

import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.internal.TypeShape;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes the shape of a release's types, as part of an entry, a position or a response. */
final class ShapeCodec {
    private ShapeCodec() {}

    /** Empty for {@link TypeShape#NONE}, so that records without a shape keep their bytes. */
    static Optional<Proto.TypeShape> record(TypeShape shape) {
        if (shape.isEmpty()) return Optional.empty();
        Proto.TypeShape.Builder record = Proto.TypeShape.newBuilder().setText(shape.text());
        shape.defaults().forEach((field, json) -> record.addDefaults(field).addDefaults(json));
        return Optional.of(record.build());
    }

    static TypeShape shape(Proto.TypeShape p) {
        if (p.getText().isEmpty()) return TypeShape.NONE;
        if (p.getDefaultsCount() % 2 != 0) {
            throw new IllegalArgumentException("a default of the shape has no value");
        }
        SortedMap<String, String> defaults = new TreeMap<>();
        for (int i = 0; i < p.getDefaultsCount(); i += 2) {
            defaults.put(p.getDefaults(i), p.getDefaults(i + 1));
        }
        return new TypeShape(p.getText(), defaults);
    }
}
