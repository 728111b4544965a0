package io.ringfence.protocol;

import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.values.Program;

/** Three releases of one version, each with one more field than the one before. */
public final class Releases {
    public static final Program A = withFields("a");
    public static final Program B = withFields("a", "b");
    public static final Program C = withFields("a", "b", "c");

    private Releases() {}

    public static Program withFields(String... fields) {
        StringBuilder text = new StringBuilder("@ record\n events Order\nOrder record\n");
        for (String field : fields) text.append(" " + field + " int\n");
        return new Program(false, 1, Feature.OLDEST_FORMAT, new TypeShape(text.toString()), false);
    }

    public static Program manual(Program release) {
        return new Program(false, release.version(), release.format(), release.shape(), true);
    }
}
