package io.ringfence.testkit;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventCodec;
import io.ringfence.api.JsonCodec;
import io.ringfence.protocol.EntryId;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;

/** Variants of {@link Stock} with one bug each. */
final class WrongStocks {
    private WrongStocks() {}

    /** Adds an extra value to its states. */
    abstract static class Embellished extends Stock {
        abstract int more(Event event);

        @Override
        public State apply(State state, Event event) {
            State after = super.apply(state, event);
            after.left().put("more", more(event));
            return after;
        }
    }

    static final class AppliesByTheClock extends Embellished {
        @Override
        int more(Event event) {
            return (int) System.currentTimeMillis();
        }
    }

    static final class AppliesByChance extends Embellished {
        @Override
        int more(Event event) {
            return new Random().nextInt();
        }
    }

    static final class CountsInAField extends Embellished {
        private int applied;

        @Override
        int more(Event event) {
            return ++applied;
        }
    }

    static final class FollowsSetOf extends Embellished {
        @Override
        int more(Event event) {
            return new WrongMachines.FollowsSetOf().more(null, null);
        }
    }

    static final class DecidesOnItsState extends Stock {
        @Override
        public Decision<Event, Receipt> decide(State state, Context context, Order order) {
            if (order instanceof Deliver d) state.left().merge(d.sku(), 1, Integer::sum);
            return super.decide(state, context, order);
        }

        /** The inherited method would call the faulty {@code decide}. */
        @Override
        public Receipt query(State state, Context context, Order query) {
            return new Stock().query(state, context, query);
        }
    }

    static final class ChangesItsState extends Stock {
        @Override
        public State apply(State state, Event event) {
            state.left().putAll(super.apply(state, event).left());
            return state;
        }
    }

    static final class ChangesItsStateThenThrows extends Stock {
        @Override
        public State apply(State state, Event event) {
            if (!(event instanceof Changed e) || e.quantity() < 4) return super.apply(state, event);
            state.left().clear();
            throw new IllegalStateException("too much at once");
        }
    }

    static final class ChangesItsStateWhenAsked extends Stock {
        @Override
        public Receipt query(State state, Context context, Order query) {
            state.left().put("asked", 1);
            return new Receipt("", 0);
        }
    }

    static final class LosesTheEventsQuantity extends Stock {
        @Override
        public EventCodec<Event> events() {
            EventCodec<Event> json = super.events();
            return new EventCodec<>() {
                @Override
                public byte[] encode(Event event) {
                    if (!(event instanceof Changed e)) return json.encode(event);
                    return json.encode(new Changed(e.sku(), e.before(), 0, e.atNanos()));
                }

                @Override
                public Event decode(byte[] bytes) {
                    return json.decode(bytes);
                }
            };
        }
    }

    static final class LosesTheReceiptsId extends Stock {
        @Override
        public Codec<Order, Receipt> codec() {
            return new Codec<>() {
                private final Codec<Order, Receipt> json = JsonCodec.of(Order.class, Receipt.class);

                @Override
                public byte[] encodeCommand(Order command) {
                    return json.encodeCommand(command);
                }

                @Override
                public Order decodeCommand(byte[] bytes) {
                    return json.decodeCommand(bytes);
                }

                @Override
                public byte[] encodeReply(Receipt reply) {
                    return json.encodeReply(new Receipt("", reply.left()));
                }

                @Override
                public Receipt decodeReply(byte[] bytes) {
                    return json.decodeReply(bytes);
                }
            };
        }
    }

    /** Correct, but fails if it has to decide on the same entry twice. */
    static final class DecidesOnce extends Stock {
        private static final Set<EntryId> DECIDED = new HashSet<>();

        @Override
        public Decision<Event, Receipt> decide(State state, Context context, Order order) {
            if (DECIDED.add(context.entryId())) return super.decide(state, context, order);
            throw new AssertionError("decided again: " + context);
        }

        /** The inherited method would call {@code decide}. */
        @Override
        public Receipt query(State state, Context context, Order query) {
            return new Stock().query(state, context, query);
        }
    }
}
