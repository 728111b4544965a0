package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.replica.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The voters start with unequal logs in an old data format, whose ends are not committed. */
final class SimOldLog implements SimFeature {
    static final String FEATURE = "old log";
    static final String CONVERTED =
            "no leader serves, and no snapshot is taken, in an old data format";

    static final String GROUP = "given";
    static final long STAMP_MILLIS = 1_000;

    private static final int ENTRIES_MAX = 12;

    private final Simulation run;

    SimOldLog(Simulation run) {
        this.run = run;
    }

    @Override
    public void beforeStart() {
        if (!run.draws().has(FEATURE, 15)) return;
        SplittableRandom chance = run.draws().of(FEATURE);
        int format = chance.nextInt(Feature.OLDEST_FORMAT);
        int committed = chance.nextInt(2, ENTRIES_MAX);
        run.count("old logs");
        run.world().ledger().onGiven();
        for (SimNode n : run.nodes()) {
            if (n.joins) continue;
            int length = committed + chance.nextInt(3);
            int commit = chance.nextInt(committed + 1);
            List<Entry> entries = new ArrayList<>();
            List<String> words = new ArrayList<>();
            for (int i = 1; i <= length; i++) {
                boolean activates = i == 2 && format > 0;
                Content content =
                        activates
                                ? new Content.VersionRaised(1, format)
                                : new Content.Command(Payload.utf8("o" + i));
                entries.add(Entry.of(EntryId.of(1, i), STAMP_MILLIS, content));
                words.add("1/" + i + (activates ? ":v" + format : ":o" + i));
            }
            run.recorded(
                    "given", n, "term=1", "log=" + String.join(",", words), "commit=" + commit);
            List<Event> events =
                    List.of(
                            new Event.TermAdvanced(Term.of(1)),
                            new Event.EntriesAppended(EntryId.ZERO, entries, Index.of(commit)));
            give(run.world(), n, founding(run.world(), GROUP), events);
        }
    }

    /** The bootstrap in term 1, with the first incarnation of each configured voter. */
    static Founding founding(SimCluster world, String nonce) {
        SortedMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        for (ReplicaId id : world.rules().roster().voters()) {
            voters.put(id, Incarnation.first(id + "i1"));
        }
        return new Founding(new GroupId("g", nonce), Term.of(1), voters);
    }

    /** Starts the node as an initial voter, whose journal has those events after the bootstrap. */
    static void give(SimCluster world, SimNode n, Founding founding, List<Event> events) {
        n.journal.clear();
        n.journal.add(new Event.Started(Incarnation.first(n.id + "i1")));
        n.journal.add(new Event.GroupFounded(founding));
        n.journal.addAll(events);
        if (n.up) world.lifecycle().crash(n);
        world.lifecycle().start(n);
    }
}
