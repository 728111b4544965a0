package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.TIMEOUT;
import static io.ringfence.app.recorded.Nodes.done;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.app.recorded.Book.Line;
import java.util.List;

/** An event-sourced state machine, whose log contains decided events. */
final class StockSample extends PlainSample<StockSample.Command, StockSample.Reply> {
    sealed interface Command {}

    record Add(List<Line> lines) implements Command {}

    record Read() implements Command {}

    record Added(Line line) {}

    record Reply(List<String> values, int before) {}

    StockSample() {
        super(Group.of("stock", new Stock()));
    }

    @Override
    public void record(ReplicaHost<?, ?> host, int round) {
        write(host, new Add(Book.linesOf(round)));
        write(host, new Add(List.of()));
        write(host, new Read());
    }

    @Override
    Command numbered(int number) {
        return new Add(List.of(Line.of("number" + number, number)));
    }

    @Override
    public List<String> read(ReplicaHost<?, ?> host, Consistency consistency) {
        return done(handle(host).query(new Read(), consistency, TIMEOUT)).values();
    }

    static final class Stock implements EventSourced<Book, Command, Added, Reply> {
        @Override
        public Book empty() {
            return Book.EMPTY;
        }

        @Override
        public Decision<Added, Reply> decide(Book book, Context context, Command command) {
            if (!(command instanceof Add add)) return Decision.reply(new Reply(book.show(), 0));
            if (add.lines().isEmpty()) throw new IllegalArgumentException("there are no lines");
            return Decision.persistAll(
                    add.lines().stream().map(Added::new).toList(),
                    new Reply(List.of(), book.lines().size()));
        }

        @Override
        public Book apply(Book book, Added event) {
            return book.plus(event.line());
        }
    }
}
