package io.ringfence.multijvm.resync;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Outcome;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.http.OperatorHttp;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * An application that sums up deposits, and offers the routes for operators.
 *
 * @param lostCents what its {@code apply} loses of each deposit
 */
public record Till(long lostCents) implements StateMachine<Long, Long, Long> {
    private static final Duration WITHIN = Duration.ofSeconds(20);

    /**
     * Reads lines with a request's name and the cents to deposit, or zero for the total of the
     * local replica. Prints the name and the total, or {@code -}.
     *
     * @param arguments the replica's directory, the port for HTTP, and the cents to lose
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Till till = new Till(Long.parseLong(arguments[2]));
        var group = Group.of("till", till).withVoters("r1", "r2", "r3");
        ReplicaHost<Long, Long> host = ReplicaHost.start(group, Path.of(arguments[0]));
        OperatorHttp.start(host, "127.0.0.1", Integer.parseInt(arguments[1]));
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] words = line.split(" ", -1);
            Outcome<Long> outcome =
                    ask(host, Long.parseLong(words[1])).toCompletableFuture().join();
            String total = outcome instanceof Outcome.Done<Long> done ? "" + done.result() : "-";
            System.out.println(words[0] + " " + total);
        }
    }

    private static CompletionStage<Outcome<Long>> ask(ReplicaHost<Long, Long> host, long cents) {
        return cents > 0
                ? host.submit(cents, WITHIN)
                : host.group().thenCompose(here -> here.query(0L, Consistency.LOCAL, WITHIN));
    }

    @Override
    public Long empty() {
        return 0L;
    }

    @Override
    public Applied<Long, Long> apply(Long total, Context context, Long cents) {
        long sum = total + cents - lostCents;
        return new Applied<>(sum, sum);
    }

    @Override
    public Long query(Long total, Long query) {
        return total;
    }

    @Override
    public Codec<Long, Long> codec() {
        return new Numbers();
    }

    @Override
    public SnapshotCodec<Long> snapshots() {
        return new Total();
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static final class Numbers implements Codec<Long, Long> {
        @Override
        public byte[] encodeCommand(Long cents) {
            return bytes(cents);
        }

        @Override
        public Long decodeCommand(byte[] bytes) {
            return ByteBuffer.wrap(bytes).getLong();
        }

        @Override
        public byte[] encodeReply(Long total) {
            return bytes(total);
        }

        @Override
        public Long decodeReply(byte[] bytes) {
            return decodeCommand(bytes);
        }
    }

    private static final class Total implements SnapshotCodec<Long> {
        @Override
        public Iterator<byte[]> encode(Long total) {
            return List.of(bytes(total)).iterator();
        }

        @Override
        public Long decode(Iterator<byte[]> records) {
            return ByteBuffer.wrap(records.next()).getLong();
        }
    }
}
