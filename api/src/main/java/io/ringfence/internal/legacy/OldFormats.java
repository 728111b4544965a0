package io.ringfence.internal.legacy;

import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.codec.JsonCommands;
import io.ringfence.api.internal.codec.JsonEvents;

/** The codecs that read the data of any data format. A user's own codec has only one format. */
public final class OldFormats {
    /** The format in which every log begins. All later formats share their JSON. */
    public static final int FIRST = 0;

    private static final int LAST = 4;

    private OldFormats() {}

    public static boolean include(int format) {
        return format <= LAST;
    }

    public static <C, R> Codec<C, R> commands(int format, Codec<C, R> codec) {
        JsonCommands<C, R> json = format == FIRST ? MachineFormats.json(codec) : null;
        return json == null ? codec : new FirstCommands<>(json);
    }

    /** Only for decoding. */
    public static <E> EventCodec<E> events(int format, EventCodec<E> codec) {
        return format == FIRST && codec instanceof JsonEvents<E> json
                ? new JsonEvents<>(json.event().in(FirstDialect.INSTANCE))
                : codec;
    }

    public static <S> SnapshotCodec<S> snapshots(int format, SnapshotCodec<S> codec) {
        return format == FIRST ? FirstSnapshots.of(codec) : codec;
    }
}
