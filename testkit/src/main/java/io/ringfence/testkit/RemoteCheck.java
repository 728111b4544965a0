package io.ringfence.testkit;

import io.ringfence.api.Context;
import io.ringfence.protocol.EntryId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A serialized task for another JVM.
 *
 * @param source a serialized {@link MachineSource}
 * @param log the logs of several seeds, concatenated
 */
record RemoteCheck(byte[] source, List<LogEntry> log) {
    static RemoteCheck of(MachineSource<?, ?, ?> source, List<LogEntry> log) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(source);
        } catch (NotSerializableException e) {
            throw new IllegalArgumentException(
                    "another JVM cannot make this machine: give MachineCheck.of a reference to a"
                            + " constructor or a static method; a lambda may capture only what is"
                            + " Serializable, which this is not: "
                            + e.getMessage(),
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new RemoteCheck(bytes.toByteArray(), log);
    }

    void write(DataOutputStream out) throws IOException {
        write(out, source);
        out.writeInt(log.size());
        for (LogEntry each : log) {
            out.writeLong(each.seed());
            out.writeLong(each.number());
            out.writeLong(each.context().entryId().epoch().value());
            out.writeLong(each.context().entryId().index().value());
            out.writeLong(each.context().timeMillis());
            out.writeInt(each.context().version());
            out.writeLong(each.context().steadyMillis());
            write(out, each.command());
            write(out, each.query());
        }
    }

    private static void write(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static RemoteCheck read(DataInputStream in) throws IOException {
        byte[] source = in.readNBytes(in.readInt());
        int size = in.readInt();
        List<LogEntry> log = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            long seed = in.readLong();
            long number = in.readLong();
            EntryId id = EntryId.of(in.readLong(), in.readLong());
            Context context = new Context(id, in.readLong(), in.readInt(), in.readLong(), Map.of());
            byte[] command = in.readNBytes(in.readInt());
            log.add(new LogEntry(seed, number, context, command, in.readNBytes(in.readInt())));
        }
        return new RemoteCheck(source, log);
    }

    /** Applies the log of each seed to a new state machine. */
    List<Result> run() throws IOException, ClassNotFoundException {
        MachineSource<?, ?, ?> made;
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(source))) {
            made = (MachineSource<?, ?, ?>) in.readObject();
        }
        List<Result> results = new ArrayList<>(log.size());
        MachineReplica<?, ?, ?> copy = null;
        long seed = 0;
        for (LogEntry each : log) {
            if (copy == null || each.seed() != seed) copy = new MachineReplica<>(made.machine());
            seed = each.seed();
            results.add(copy.apply(each));
        }
        return results;
    }
}
