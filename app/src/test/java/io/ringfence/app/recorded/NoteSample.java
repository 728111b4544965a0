package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.TIMEOUT;
import static io.ringfence.app.recorded.Nodes.done;
import static io.ringfence.app.recorded.Nodes.join;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.util.Iterator;
import java.util.List;

/** A state machine with codecs of its own, and with commands that fail. */
final class NoteSample extends PlainSample<String, String> {
    NoteSample() {
        super(Group.of("notes", new Notes()));
    }

    @Override
    public void record(ReplicaHost<?, ?> host, int round) {
        for (String note :
                List.of("note " + round, "throw", "throw much", "throw nothing", "null")) {
            write(host, note);
        }
        // The log of a build without state machine versions contains this command.
        join(handle(host).submit("undecodable", TIMEOUT));
    }

    @Override
    String numbered(int number) {
        return "number " + number;
    }

    @Override
    public List<String> read(ReplicaHost<?, ?> host, Consistency consistency) {
        return List.of(done(handle(host).query("", consistency, TIMEOUT)));
    }

    private static final class Notes implements StateMachine<String, String, String> {
        @Override
        public String empty() {
            return "notes";
        }

        @Override
        public Applied<String, String> apply(String state, Context context, String note) {
            return switch (note) {
                case "throw" -> throw new IllegalArgumentException("the note is rejected");
                case "throw much" -> throw new IllegalStateException("long ".repeat(250));
                case "throw nothing" -> throw new IllegalStateException();
                case "null" -> throw new NullPointerException("the note is null");
                default ->
                        new Applied<>(
                                state + ", " + note,
                                context.entryId().index().value() + " at " + context.timeMillis());
            };
        }

        @Override
        public String query(String state, String query) {
            return state;
        }

        @Override
        public Codec<String, String> codec() {
            return new Text();
        }

        @Override
        public SnapshotCodec<String> snapshots() {
            return new Text();
        }
    }

    private static final class Text implements Codec<String, String>, SnapshotCodec<String> {
        @Override
        public byte[] encodeCommand(String command) {
            return command.getBytes(UTF_8);
        }

        @Override
        public String decodeCommand(byte[] bytes) {
            String command = new String(bytes, UTF_8);
            if (command.equals("undecodable")) throw new IllegalArgumentException(command);
            return command;
        }

        @Override
        public byte[] encodeReply(String reply) {
            return reply.getBytes(UTF_8);
        }

        @Override
        public String decodeReply(byte[] bytes) {
            return new String(bytes, UTF_8);
        }

        @Override
        public int version() {
            return 1;
        }

        @Override
        public Iterator<byte[]> encode(String state) {
            return List.of(state.getBytes(UTF_8)).iterator();
        }

        @Override
        public String decode(Iterator<byte[]> records) {
            return new String(records.next(), UTF_8);
        }
    }
}
