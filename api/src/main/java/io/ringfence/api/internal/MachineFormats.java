package io.ringfence.api.internal;

import io.ringfence.api.Codec;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.internal.codec.DataFormat;
import io.ringfence.api.internal.codec.JsonCommands;
import io.ringfence.protocol.types.TypeShape;

/** Finds out which data formats the codecs of a state machine have: see {@link DataFormat}. */
public final class MachineFormats {
    /** The newest data format that this build knows, for every kind of state machine. */
    public static final int HIGHEST = TypeShape.FORMAT;

    private MachineFormats() {}

    public static <C, R> Codec<C, R> in(int format, Codec<C, R> codec) {
        JsonCommands<C, R> json = json(codec);
        return json == null ? codec : json.in(format);
    }

    /** False for a user's own codec. */
    public static boolean isJson(Codec<?, ?> codec) {
        return json(codec) != null;
    }

    /** Null for a user's own codec. */
    public static <C, R> JsonCommands<C, R> json(Codec<C, R> codec) {
        if (codec instanceof JsonCodec<C, R> plain) {
            return JsonCommands.of(plain.commands(), plain.replies());
        }
        return codec instanceof JsonCommands<C, R> json ? json : null;
    }
}
