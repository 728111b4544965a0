package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.TIMEOUT;
import static io.ringfence.app.recorded.Nodes.done;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.app.recorded.Book.Line;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A state machine whose commands, replies and snapshots are in the default JSON. */
final class LedgerSample extends PlainSample<Line, LedgerSample.Reply> {
    record Reply(List<String> values, int lines, boolean first, Set<String> names) {}

    LedgerSample() {
        super(Group.of("ledger", new Ledger()));
    }

    @Override
    public void record(ReplicaHost<?, ?> host, int round) {
        for (Line line : Book.linesOf(round)) write(host, line);
        write(host, Line.of("", 0));
    }

    @Override
    Line numbered(int number) {
        return Line.of("number" + number, number);
    }

    @Override
    String show(Reply reply) {
        return List.of(reply.values(), reply.lines(), reply.first(), new TreeSet<>(reply.names()))
                .toString();
    }

    @Override
    public List<String> read(ReplicaHost<?, ?> host, Consistency consistency) {
        return done(handle(host).query(numbered(0), consistency, TIMEOUT)).values();
    }

    private static final class Ledger implements StateMachine<Book, Line, Reply> {
        @Override
        public Book empty() {
            return Book.EMPTY;
        }

        @Override
        public Applied<Book, Reply> apply(Book book, Context context, Line line) {
            if (line.name().isEmpty()) throw new IllegalArgumentException("the name is empty");
            int before = book.lines().size();
            return new Applied<>(
                    book.plus(line), new Reply(List.of(), before, before == 0, book.hashedSet()));
        }

        @Override
        public Reply query(Book book, Line query) {
            return new Reply(book.show(), 0, false, Set.of());
        }

        @Override
        public Codec<Line, Reply> codec() {
            return JsonCodec.of(Line.class, Reply.class);
        }

        @Override
        public SnapshotCodec<Book> snapshots() {
            return JsonCodec.snapshots(Book.class);
        }
    }
}
