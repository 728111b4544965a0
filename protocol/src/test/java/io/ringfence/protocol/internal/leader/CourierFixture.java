package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.internal.effects.Envelope.HELD;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.partition.Channel;
import io.ringfence.protocol.internal.partition.Courier;
import io.ringfence.protocol.internal.partition.CourierPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Connects a courier to the leader, whose entries are committed at once. */
final class CourierFixture implements CourierPort {
    private final Supplier<EffectsFixture> group;
    private final Courier courier;
    private final List<Runnable> results = new ArrayList<>();
    Optional<String> why = Optional.empty();
    long nowMillis;
    int requests;

    CourierFixture(Supplier<EffectsFixture> group) {
        this.group = group;
        this.courier = new Courier(0, group.get().last().id().epoch(), this);
    }

    /** Runs for that long. */
    void pass(long millis) {
        long end = nowMillis + millis;
        for (int steps = 0; nowMillis < end; step()) assertThat(++steps).isLessThan(1_000);
    }

    /** One batch, or one pause. */
    void step() {
        long pauseMillis = courier.advance();
        if (results.isEmpty()) nowMillis += pauseMillis;
        while (!results.isEmpty()) results.remove(0).run();
    }

    /** Returns the number of steps. */
    int drain() {
        int steps = 0;
        for (; !committed().outbox(HELD).isEmpty(); step()) assertThat(++steps).isLessThan(100);
        step();
        return steps;
    }

    @Override
    public void acknowledge(
            Acknowledgement what, Optional<Payload> command, Consumer<Result> then) {
        requests++;
        Optional<Rejection> no = group.get().send(what, command).rejections().stream().findFirst();
        group.get().commit();
        Result result = new Result(Optional.of(Payload.EMPTY).filter(any -> no.isEmpty()), no);
        results.add(() -> then.accept(result));
    }

    @Override
    public void held(Optional<String> reason) {
        why = reason;
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }

    @Override
    public PendingEffects committed() {
        return group.get().pending();
    }

    @Override
    public int version() {
        return 1;
    }

    @Override
    public List<Long> epochs() {
        return List.of();
    }

    @Override
    public boolean send(int to, List<Channel.Letter> batch, Consumer<List<Result>> then) {
        return false;
    }

    @Override
    public void confirmEpoch(Consumer<Boolean> then) {
        results.add(() -> then.accept(true));
    }

    @Override
    public boolean isAccepted(int to) {
        return false;
    }

    @Override
    public void failed(int to, int failures, String reason) {}

    @Override
    public void stopped(int to, String reason) {}

    @Override
    public void resumed(int to, int failures, boolean stopped) {}

    @Override
    public void parked(OutboxQueue parked) {}
}
