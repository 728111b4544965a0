package io.ringfence.internal.replica.core;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.concurrent.CompletionException;

/** Reads a replica's persistent state before the replica starts. */
public final class StoredState {
    /** No cluster, none of the application's Akka extensions, and no effect on JVM shutdown. */
    private static final Config ALONE =
            ConfigFactory.parseString(
                    """
                    akka {
                      actor { provider = local, typed.extensions = [] }
                      extensions = []
                      coordinated-shutdown { run-by-jvm-shutdown-hook = off, exit-jvm = off }
                    }
                    """);

    private StoredState() {}

    /**
     * Reads the journal of the replica, which must not run. Blocks.
     *
     * @param settings of the node's actor system
     * @throws CompletionException if the journal cannot be read
     */
    public static ReplicaState read(
            String group, ReplicaId replica, Config settings, Database database) {
        return read(group, replica, Journal.configure(settings, database, group, replica));
    }

    /** Like the other overload, for settings that already configure the replica's journal. */
    public static ReplicaState read(String group, ReplicaId replica, Config settings) {
        Config config = ALONE.withFallback(settings);
        try (StoppedReplica stopped = StoppedReplica.open(config, group, replica)) {
            return stopped.state();
        }
    }

    /**
     * Prevents the start of a replica that has an entry or a snapshot chunk larger than the frame
     * size. Akka would silently drop it on every retransmission.
     *
     * @throws StartupException which says what to set
     */
    public static void checkSizes(
            String group, ReplicaId replica, Config settings, Database database) {
        long needed;
        try {
            needed = largest(read(group, replica, settings, database)) + SizeLimits.ENVELOPE_BYTES;
        } catch (CompletionException e) {
            throw new StartupException("the journal cannot be read: " + e.getCause(), e);
        }
        long frame = settings.getBytes(SizeLimits.FRAME);
        if (needed <= frame) return;
        throw new StartupException(
                ("%s is %d bytes, and %s of group %s has entries or snapshot chunks that need %d:"
                                + " set it to at least that size on every member")
                        .formatted(SizeLimits.FRAME, frame, replica, group, needed));
    }

    /** The size in bytes of the largest entry or snapshot chunk, without the message envelope. */
    static long largest(ReplicaState state) {
        Log log = state.log();
        long largest = 0;
        for (Entry entry : log.range(log.base().index().next(), log.lastId().index())) {
            largest = Math.max(largest, size(entry.content()));
        }
        for (SnapshotId snapshot : state.snapshots().ids()) {
            largest = Math.max(largest, ChunkNames.of(snapshot).sizeOf(0));
        }
        return largest;
    }

    private static long size(Content content) {
        if (content instanceof Content.Command command) return command.payload().size();
        if (content instanceof Content.VersionRaised raised) return raised.shape().sizeBytes();
        if (!(content instanceof Content.Decided decided)) return 0;
        return decided.reply().size()
                + decided.effects().sizeBytes()
                + decided.events().stream().mapToLong(Payload::size).sum();
    }
}
