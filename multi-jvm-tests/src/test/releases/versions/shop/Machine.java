package shop;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;

/** The shop whose log has commands, in the release with a second state machine version. */
final class Machine implements StateMachine<Shop, Shop.Command, Shop.Reply> {
    @Override
    public int version() {
        return 2;
    }

    @Override
    public Shop empty() {
        return Shop.EMPTY;
    }

    @Override
    public Applied<Shop, Shop.Reply> apply(Shop state, Context context, Shop.Command command) {
        long most = context.version() >= 2 ? Shop.MOST : Shop.MOST_BEFORE;
        Shop after = state.apply(state.decide(command, most));
        return new Applied<>(after, after.answer(command));
    }

    @Override
    public Codec<Shop.Command, Shop.Reply> codec() {
        return JsonCodec.of(Shop.Command.class, Shop.Reply.class);
    }

    @Override
    public SnapshotCodec<Shop> snapshots() {
        return JsonCodec.snapshots(Shop.class);
    }
}
