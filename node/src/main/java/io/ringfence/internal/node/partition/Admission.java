package io.ringfence.internal.node.partition;

import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.HostSetup;
import io.ringfence.internal.replica.context.TypeProblems;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.persistence.Journal;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.partition.Layout;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers this node in the placement table, or stops it if it does not fit the cluster. */
final class Admission {
    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

    private final PartitionHost<?, ?> host;
    private final TableClient table;
    private final RequestsInFlight inFlight;
    private final String zone;
    private final Layout layout;

    /** Keeps this node from creating the table, but not from joining one that exists. */
    private final Optional<String> typeProblem;

    /** Whether the data directory has a {@link RestoreMark}. */
    private boolean marked;

    private boolean refused;
    private Set<String> awaited = Set.of();

    Admission(PartitionHost<?, ?> host, TableClient table, RequestsInFlight inFlight) {
        Optional<RestoreMark> mark = RestoreMark.read(host.directory(), host.group());
        Settings settings = host.table().shared().settings();
        this.host = host;
        this.table = table;
        this.inFlight = inFlight;
        this.zone = settings.zone();
        this.layout =
                new Layout(
                        host.count(),
                        host.voters(),
                        settings.checksKeys() ? KeySamples.of(host.machine()) : new TreeMap<>(),
                        mark.map(RestoreMark::backup).orElse(""));
        this.marked = mark.isPresent();
        this.typeProblem =
                marked
                        ? Optional.empty()
                        : TypeProblems.rejectionReason(host.group(), host.machine());
    }

    /** Whether this node may run the partitions of that table. */
    boolean admits(Placement placement) {
        if (refused) return false;
        boolean created = !placement.rows().isEmpty();
        if (created && marked) {
            Optional<String> older = startCheck().whyNotJoin(placement);
            if (older.isPresent()) return refuse(older.get());
        }
        boolean known = placement.knows(host.here(), zone, layout);
        Optional<String> refusal =
                placement.refusal(host.here(), layout).filter(why -> created || known);
        if (refusal.isPresent()) return refuse(refusal.get());
        if (!known && isHost() && inFlight.isFree(this)) register(created);
        if (!created) logAwaited(placement);
        if (created && marked) {
            RestoreMark.delete(host.directory(), host.group());
            marked = false;
        }
        return created;
    }

    private StartCheck startCheck() {
        StoredPartitions.Place place =
                new StoredPartitions.Place(
                        host.group(),
                        ReplicaId.of(host.here()),
                        host.directory(),
                        Journal.database(host.system().settings().config()));
        List<String> groups = HostSetup.of(host.system()).orElseThrow().groups();
        return new StartCheck(StoredPartitions.of(place, groups), host.count(), host.voters());
    }

    /** An empty local replica does not show that the table is new, so that takes a current read. */
    private void register(boolean created) {
        Optional<String> unfit =
                created ? Optional.empty() : startCheck().whyNotCreate().or(() -> typeProblem);
        if (unfit.isEmpty()) {
            inFlight.run(
                    this,
                    table.submit(
                            new PlacementChange.Register(host.here(), zone, layout),
                            TableClient.TIMEOUT));
            inFlight.rest(this, Duration.ofSeconds(1));
            return;
        }
        inFlight.run(
                this,
                table.read(TableClient.TIMEOUT),
                read -> {
                    if (read instanceof Outcome.Done<Placement> done
                            && done.result().rows().isEmpty()) refuse(unfit.get());
                });
    }

    /** A node gets replicas once an operator has added it to the table's group. */
    private boolean isHost() {
        GroupContext shared = table.replica().shared();
        return !shared.settings().reader()
                && shared.members()
                        .latest()
                        .filter(members -> members.all().contains(shared.replica()))
                        .isPresent();
    }

    private boolean refuse(String why) {
        refused = true;
        String cause = StartCheck.refusal(host.here(), host.group(), why.replaceAll("\\R", " "));
        table.replica().actor().tell(new GroupActorMessage.BootstrapRejected(cause));
        return false;
    }

    private void logAwaited(Placement placement) {
        Set<String> missing = new TreeSet<>(layout.voters());
        missing.removeIf(node -> layout.equals(placement.proposed().get(node)));
        if (placement.proposed().containsKey(host.here()) && !missing.equals(awaited)) {
            LOG.info(
                    "the partitions of {} wait until {} have registered with the same number of"
                            + " partitions, key function and backup",
                    host.group(),
                    missing);
            awaited = missing;
        }
    }
}
