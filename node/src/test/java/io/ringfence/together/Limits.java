package io.ringfence.together;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.session.Remembered;
import io.ringfence.protocol.internal.session.Session;
import io.ringfence.together.Jobs.Visited;
import io.ringfence.together.Nodes.Replica;
import io.ringfence.together.Scenario.Stop;
import io.ringfence.together.Scenario.Way;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Compares what the replicas hold with the limits in the manual. It adds up the held objects
 * itself, and uses none of the product's sums. A buffer below its limit takes one more item.
 */
final class Limits {
    private static final int EVENT_OVERHEAD_BYTES = 256;
    private static final int ABANDONED_MAX = 8;
    private static final int TIMER_BYTES = 4 << 20;
    private static final int COMMAND_BYTES_MAX = 256 << 10;

    /** One event without its padding, and the error that the first dead letter always keeps. */
    private static final long EVENT_AND_ERROR_BYTES = 1_500;

    /** A handler may exceed the share of all outboxes, and a message also the limit of one. */
    private enum Publisher {
        CLIENT_OR_TIMER,
        HANDLER,
        MESSAGE
    }

    private final Scenario scenario;
    private final Jobs jobs;
    private final Map<String, String> exceeded = new TreeMap<>();

    Limits(Scenario scenario, Jobs jobs) {
        this.scenario = scenario;
        this.jobs = jobs;
    }

    /** The first excess of each kind. */
    Collection<String> exceeded() {
        return exceeded.values();
    }

    void check(Replica replica) {
        checkOutboxes(replica);
        for (Handler each : replica.handlers().values()) {
            checkResults(replica, each);
            checkAbandoned(replica, each);
        }
        for (Session each : replica.context().published().applied().sessions().all()) {
            checkSession(replica, each);
        }
        long timerBytes =
                replica.effects().timers().stream()
                        .mapToLong(t -> 160 + 2L * t.key().length())
                        .sum();
        check(replica, "bytes of timers", timerBytes, TIMER_BYTES + COMMAND_BYTES_MAX);
    }

    private void checkSession(Replica replica, Session session) {
        long bytes = session.answers().stream().mapToLong(answer -> bytes(answer.what())).sum();
        long limit = Scenario.REPLIES_BYTES + Scenario.ECHO_BYTES + 100L;
        check(replica, "replies in a session", session.answers().size(), scenario.window());
        check(replica, "bytes in a session", bytes, limit);
    }

    private static long bytes(Remembered reply) {
        if (reply instanceof Remembered.Failed failed) return failed.message().length();
        return reply instanceof Remembered.Kept kept ? kept.reply().size() : 0;
    }

    private void checkOutboxes(Replica replica) {
        long oneMore = scenario.paddingMax() + EVENT_AND_ERROR_BYTES;
        long ofClientsAndTimers = 0;
        Map<String, OutboxQueue> outboxes = replica.effects().outboxes();
        for (Way way : Way.OUTBOXES) {
            OutboxQueue outbox = outboxes.getOrDefault(way.name(), OutboxQueue.EMPTY);
            Map<Publisher, Long> bytes = new EnumMap<>(Publisher.class);
            for (OutboxEvent each : outbox.events()) add(bytes, each, "");
            for (DeadLetter each : outbox.deadLetters()) {
                add(bytes, each.event(), each.cause().error());
            }
            long direct = bytes.getOrDefault(Publisher.CLIENT_OR_TIMER, 0L);
            long limited = direct + bytes.getOrDefault(Publisher.HANDLER, 0L);
            check(replica, "bytes in an outbox", limited, scenario.outboxBytes() + oneMore);
            ofClientsAndTimers += direct;
        }
        long limit = Scenario.SHARE_BYTES + Way.OUTBOXES.size() * oneMore;
        check(replica, "bytes in all outboxes", ofClientsAndTimers, limit);
    }

    private void add(Map<Publisher, Long> sums, OutboxEvent event, String error) {
        Visited visited = jobs.decode(event);
        long bytes = EVENT_OVERHEAD_BYTES + event.event().size() + 2L * error.length();
        sums.merge(publisher(scenario.route(visited.job()), visited.stop()), bytes, Long::sum);
    }

    private Publisher publisher(List<Stop> route, int stop) {
        if (stop == 0) return Publisher.CLIENT_OR_TIMER;
        Stop from = route.get(stop - 1);
        if (from.onward() == Way.TIMER) return Publisher.CLIENT_OR_TIMER;
        // A handler's command is held as a message while one to its key is parked.
        boolean sent = scenario.isSent(route, stop) || jobs.hasParked(route.get(stop).key());
        // A handler may replace its own event, whatever its outbox holds.
        boolean replaces = from.onward() == route.get(stop).onward();
        if (sent) return Publisher.MESSAGE;
        return replaces ? publisher(route, stop - 1) : Publisher.HANDLER;
    }

    /**
     * The calls that run when the results reach their limit still return. As many again may have
     * returned just after their timeout, so that nobody holds their results.
     */
    private void checkResults(Replica replica, Handler handler) {
        long late = 2L * scenario.concurrency() * Scenario.LARGE_BYTES;
        check(replica, "bytes of results", handler.heldBytes(), Scenario.SHARE_BYTES / 4 + late);
    }

    /** The end of an epoch abandons its calls also above the limit. */
    private void checkAbandoned(Replica replica, Handler handler) {
        int abandoned = handler.abandonedCalls();
        Optional<EntryId> leading = replica.context().published().fence();
        if (leading.isEmpty()) return;
        long ended = leading.get().epoch().value() - 1;
        long byEpochs = ended == 0 ? 0 : scenario.concurrency() + ended;
        check(replica, "abandoned calls", abandoned, ABANDONED_MAX + byEpochs);
    }

    private void check(Replica replica, String what, long found, long limit) {
        if (found <= limit) return;
        exceeded.putIfAbsent(
                what,
                replica.name() + " had " + found + " " + what + ", and the limit is " + limit);
    }
}
