package io.ringfence.internal.replica.entity.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.LaunchingConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.VMDeathEvent;
import com.sun.jdi.event.VMDisconnectEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills {@link KilledReplica} between two file operations, which it counts with the JDK's debugger
 * interface.
 */
class SegmentCrashTest {
    /** The methods that change files, by class. A flush changes nothing that a kill could show. */
    private static final Map<String, Set<String>> OPERATIONS =
            Map.of(
                    "java.nio.file.Files",
                            Set.of(
                                    "createDirectories",
                                    "setPosixFilePermissions",
                                    "copy",
                                    "move",
                                    "delete",
                                    "deleteIfExists"),
                    "java.io.FileOutputStream", Set.of("write"),
                    "java.io.RandomAccessFile", Set.of("write"));

    /** The script has more operations than this. */
    private static final int OPERATIONS_MIN = 65;

    @TempDir Path temporary;
    private ChunkedSnapshot offered;
    private String lastDigest;

    @BeforeEach
    void writeTheOtherReplica() throws IOException {
        try (StoredReplica source = KilledReplica.open(temporary.resolve("source"))) {
            source.index = 3;
            EntityMap state = KilledReplica.after(source.files.empty(), 0, 4);
            offered = source.snapshot(state);
            lastDigest =
                    source.prepare(KilledReplica.after(state, 4, KilledReplica.ROUNDS + 1))
                            .digest();
        }
    }

    @Test
    void aKillLeavesTheRecordedSnapshot() throws Exception {
        assertThat(recoversFromAKillBefore(25)).isTrue();
        assertThat(recoversFromAKillBefore(OPERATIONS_MIN)).isTrue();
    }

    @Test
    @Tag("ci")
    void aKillAtSomeOperationsLeavesTheRecordedSnapshot() throws Exception {
        for (int operation : new Random(1).ints(1, OPERATIONS_MIN).distinct().limit(5).toArray()) {
            assertThat(recoversFromAKillBefore(operation)).isTrue();
        }
    }

    @Test
    @Tag("release")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void everyKillLeavesTheRecordedSnapshot() throws Exception {
        int operation = 1;
        while (recoversFromAKillBefore(operation)) operation++;

        assertThat(operation).isGreaterThan(OPERATIONS_MIN);
    }

    /** False if the script has ended before that operation. */
    private boolean recoversFromAKillBefore(int operation) throws Exception {
        Path data = temporary.resolve("killed-before-" + operation);
        boolean killed = runUntil(operation, data);
        try (StoredReplica replica = KilledReplica.open(data)) {
            replica.configure(false, true);
            int round = 0;
            EntityMap state = replica.files.empty();
            if (Files.exists(KilledReplica.journal(data))) {
                replica.newest = FileChunks.named(Files.readString(KilledReplica.journal(data)));
                round = (int) replica.newest.entryId().index().value();
                state = replica.restart();
            }
            assertThat(state)
                    .as("%s", data)
                    .isEqualTo(KilledReplica.after(EntityMap.empty(), 0, round));

            replica.index = KilledReplica.ROUNDS;
            ChunkedSnapshot next =
                    replica.snapshot(KilledReplica.after(state, round, KilledReplica.ROUNDS + 1));

            assertThat(next.digest()).as("%s", data).isEqualTo(lastDigest);
            replica.files.transfer().verify(next);
            Set<Path> needed = new HashSet<>(replica.filesOf(next));
            needed.add(replica.directory.fileOf(next));
            assertThat(replica.allFiles()).isEqualTo(needed);
            assertThat(replica.copies()).as("%s", data).hasSameSizeAs(replica.segments());
        }
        return killed;
    }

    private boolean runUntil(int operation, Path data) throws Exception {
        VirtualMachine child = launch(data);
        try {
            for (String type : OPERATIONS.keySet()) {
                child.classesByName(type).forEach(SegmentCrashTest::watch);
                ClassPrepareRequest loading =
                        child.eventRequestManager().createClassPrepareRequest();
                loading.addClassFilter(type);
                loading.enable();
            }
            if (reaches(child, operation)) return true;
            String errors =
                    new String(
                            child.process().getErrorStream().readAllBytes(),
                            StandardCharsets.UTF_8);
            assertThat(child.process().waitFor()).as("%s", errors).isZero();
            return false;
        } finally {
            child.process().destroyForcibly().waitFor();
        }
    }

    /** Leaves the child suspended at the start of that operation. */
    private static boolean reaches(VirtualMachine child, int operation)
            throws InterruptedException {
        int started = 0;
        while (true) {
            EventSet events = child.eventQueue().remove();
            for (Event event : events) {
                if (event instanceof ClassPrepareEvent loaded) watch(loaded.referenceType());
                if (event instanceof BreakpointEvent && ++started == operation) return true;
                if (event instanceof VMDeathEvent || event instanceof VMDisconnectEvent) {
                    return false;
                }
            }
            events.resume();
        }
    }

    private static void watch(ReferenceType type) {
        for (Method method : type.methods()) {
            if (method.isPublic() && OPERATIONS.get(type.name()).contains(method.name())) {
                type.virtualMachine()
                        .eventRequestManager()
                        .createBreakpointRequest(method.location())
                        .enable();
            }
        }
    }

    private VirtualMachine launch(Path data) throws Exception {
        LaunchingConnector connector = Bootstrap.virtualMachineManager().defaultConnector();
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        arguments
                .get("options")
                .setValue(
                        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -cp \"%s\""
                                .formatted(System.getProperty("java.class.path")));
        arguments
                .get("main")
                .setValue(
                        "%s \"%s\" \"%s\" %s"
                                .formatted(
                                        KilledReplica.class.getName(),
                                        data,
                                        temporary.resolve("source"),
                                        FileChunks.nameOf(offered)));
        return connector.launch(arguments);
    }
}
