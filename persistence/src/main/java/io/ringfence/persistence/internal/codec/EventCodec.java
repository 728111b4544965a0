package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.entryId;
import static io.ringfence.persistence.internal.codec.ValueCodec.founding;
import static io.ringfence.persistence.internal.codec.ValueCodec.group;
import static io.ringfence.persistence.internal.codec.ValueCodec.incarnation;
import static io.ringfence.persistence.internal.codec.ValueCodec.index;
import static io.ringfence.persistence.internal.codec.ValueCodec.leader;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.term;
import static io.ringfence.persistence.internal.codec.ValueCodec.text;
import static java.util.Map.entry;

import io.ringfence.persistence.proto.Proto;
import io.ringfence.persistence.proto.Proto.EventRecord;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.replica.Event;
import java.util.Map;
import java.util.Optional;

/** Encodes events as checksummed journal rows. {@link FormatVersion} explains the versions. */
public final class EventCodec {
    public static final String FORMAT = "E1";
    public static final String FORMAT_2 = "E2";
    public static final String FORMAT_3 = "E3";
    public static final String FORMAT_4 = "E4";
    public static final String FORMAT_6 = "E6";
    public static final String FORMAT_7 = "E7";

    /** Journals store these names, so they must not change when a type is renamed. */
    private static final Map<Class<? extends Event>, String> MANIFESTS =
            Map.ofEntries(
                    entry(Event.Started.class, "E1:Started"),
                    entry(Event.TermAdvanced.class, "E1:TermAdvanced"),
                    entry(Event.VoteGranted.class, "E1:VoteGranted"),
                    entry(Event.GroupFounded.class, "E1:GroupFounded"),
                    entry(Event.EntriesAppended.class, "E1:EntriesAppended"),
                    entry(Event.Quarantined.class, "E1:Quarantined"),
                    entry(Event.RebuildStarted.class, "E1:CureStarted"),
                    entry(Event.Rebuilt.class, "E1:Cured"),
                    entry(Event.Joined.class, "E1:Joined"),
                    entry(Event.SnapshotTaken.class, "E1:SnapshotTaken"),
                    entry(Event.SnapshotInstalled.class, "E1:SnapshotInstalled"),
                    entry(Event.SnapshotRefused.class, "E1:SnapshotRefused"),
                    entry(Event.SetApart.class, "E1:SetApart"));

    private EventCodec() {}

    /** The manifest of the row: format and kind. */
    public static String manifest(Event event) {
        String first = RecordDecoder.manifest(MANIFESTS, event);
        return FormatVersion.manifest(first, FormatVersion.of(event));
    }

    public static byte[] encode(Event event) {
        return Checksummed.seal(record(event));
    }

    /** Throws {@link CorruptRecord} if the checksum or the event is invalid. */
    public static Event decode(byte[] bytes) {
        Checksummed.check(FORMAT, bytes);
        return unsealed(bytes);
    }

    /** Like {@link #decode(byte[])}. Also throws when the manifest names another kind. */
    public static Event decode(String manifest, byte[] bytes) {
        Checksummed.check(manifest, bytes);
        Event event = unsealed(bytes);
        RecordDecoder.checkManifest(manifest, manifest(event));
        return event;
    }

    private static Event unsealed(byte[] bytes) {
        return RecordDecoder.decode(
                FORMAT, EventRecord.parser(), bytes, Checksummed.BYTES, record -> event(record));
    }

    private static EventRecord record(Event event) {
        EventRecord.Builder record = EventRecord.newBuilder();
        if (event instanceof Event.Started e) {
            record.getStartedBuilder().setIncarnation(proto(e.incarnation()));
        } else if (event instanceof Event.TermAdvanced e) {
            record.getTermAdvancedBuilder().setTerm(e.term().value());
        } else if (event instanceof Event.VoteGranted e) {
            record.getVoteGrantedBuilder().setTerm(e.term().value()).setLeader(proto(e.leader()));
        } else if (event instanceof Event.GroupFounded e) {
            record.getGroupFoundedBuilder().setFounding(proto(e.founding()));
        } else if (event instanceof Event.EntriesAppended e) {
            record.getEntriesAppendedBuilder()
                    .setPrevious(proto(e.previous()))
                    .addAllEntries(EntryCodec.encodeAll(e.entries()))
                    .setCommitIndex(e.commitIndex().value());
        } else if (event instanceof Event.Quarantined e) {
            record.getQuarantinedBuilder().setReason(e.reason());
            if (e.keeps()) record.getQuarantinedBuilder().setKeeps(true);
            e.nonce().ifPresent(record.getQuarantinedBuilder()::setNonce);
        } else if (event instanceof Event.RebuildStarted e) {
            record.getCureStartedBuilder().setFounding(proto(e.founding()));
        } else if (event instanceof Event.Joined e) {
            record.getJoinedBuilder().setFounding(proto(e.founding())).setSince(proto(e.since()));
        } else if (event instanceof Event.Rebuilt e) {
            record.getCuredBuilder().setReadmission(proto(e.readmission()));
        } else if (event instanceof Event.SnapshotTaken e) {
            record.getSnapshotTakenBuilder()
                    .setSnapshot(SnapshotCodec.record(e.snapshot()))
                    .setBase(proto(e.base()));
        } else if (event instanceof Event.SnapshotInstalled e) {
            record.getSnapshotInstalledBuilder().setSnapshot(SnapshotCodec.record(e.snapshot()));
        } else if (event instanceof Event.SnapshotRefused e) {
            record.getSnapshotRefusedBuilder()
                    .setSnapshot(SnapshotCodec.record(e.snapshot()))
                    .setReason(e.reason());
        } else if (event instanceof Event.SetApart e) {
            record.getSetApartBuilder()
                    .setFrom(proto(e.from()))
                    .setIncarnation(proto(e.incarnation()))
                    .setTerm(e.term().value());
            if (!e.since().equals(EntryId.ZERO)) {
                record.getSetApartBuilder().setSince(proto(e.since()));
            }
        } else {
            throw new AssertionError("no codec for " + event);
        }
        return record.build();
    }

    private static Event event(EventRecord record) {
        return switch (record.getKindCase()) {
            case STARTED -> started(record.getStarted());
            case TERM_ADVANCED -> termAdvanced(record.getTermAdvanced());
            case VOTE_GRANTED -> voteGranted(record.getVoteGranted());
            case GROUP_FOUNDED -> groupFounded(record.getGroupFounded());
            case ENTRIES_APPENDED -> entriesAppended(record.getEntriesAppended());
            case QUARANTINED -> quarantined(record.getQuarantined());
            case CURE_STARTED -> cureStarted(record.getCureStarted());
            case CURED -> cured(record.getCured());
            case SNAPSHOT_TAKEN -> snapshotTaken(record.getSnapshotTaken());
            case SNAPSHOT_INSTALLED -> snapshotInstalled(record.getSnapshotInstalled());
            case SNAPSHOT_REFUSED -> snapshotRefused(record.getSnapshotRefused());
            case JOINED -> joined(record.getJoined());
            case SET_APART -> setApart(record.getSetApart());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException("the event is of no kind known here");
        };
    }

    private static Event started(Proto.Started p) {
        return new Event.Started(
                incarnation(p.hasIncarnation(), p.getIncarnation(), "incarnation"));
    }

    private static Event termAdvanced(Proto.TermAdvanced p) {
        return new Event.TermAdvanced(term(p.hasTerm(), p.getTerm(), "term"));
    }

    private static Event voteGranted(Proto.VoteGranted p) {
        return new Event.VoteGranted(
                term(p.hasTerm(), p.getTerm(), "term"),
                leader(p.hasLeader(), p.getLeader(), "leader"));
    }

    private static Event groupFounded(Proto.GroupFounded p) {
        return new Event.GroupFounded(founding(p.hasFounding(), p.getFounding()));
    }

    private static Event entriesAppended(Proto.EntriesAppended p) {
        EntryId previous = entryId(p.hasPrevious(), p.getPrevious(), "previous entry");
        return new Event.EntriesAppended(
                previous,
                EntryCodec.decodeAll(previous, p.getEntriesList()),
                index(p.hasCommitIndex(), p.getCommitIndex(), "commit index"));
    }

    private static Event quarantined(Proto.Quarantined p) {
        return new Event.Quarantined(
                text(p.hasReason(), p.getReason(), "reason"),
                p.getKeeps(),
                Optional.of(p.getNonce()).filter(nonce -> !nonce.isEmpty()));
    }

    private static Event cureStarted(Proto.CureStarted p) {
        return new Event.RebuildStarted(founding(p.hasFounding(), p.getFounding()));
    }

    private static Event joined(Proto.Joined p) {
        return new Event.Joined(
                founding(p.hasFounding(), p.getFounding()),
                entryId(p.hasSince(), p.getSince(), "join entry"));
    }

    private static Event snapshotTaken(Proto.SnapshotTaken p) {
        return new Event.SnapshotTaken(
                SnapshotCodec.snapshot(p.hasSnapshot(), p.getSnapshot()),
                entryId(p.hasBase(), p.getBase(), "log's base"));
    }

    private static Event snapshotInstalled(Proto.SnapshotInstalled p) {
        return new Event.SnapshotInstalled(
                SnapshotCodec.snapshot(p.hasSnapshot(), p.getSnapshot()));
    }

    private static Event snapshotRefused(Proto.SnapshotRefused p) {
        return new Event.SnapshotRefused(
                SnapshotCodec.id(p.hasSnapshot(), p.getSnapshot()),
                text(p.hasReason(), p.getReason(), "reason"));
    }

    private static Event setApart(Proto.SetApart p) {
        return new Event.SetApart(
                group(p.hasFrom(), p.getFrom()),
                incarnation(p.hasIncarnation(), p.getIncarnation(), "incarnation"),
                term(p.hasTerm(), p.getTerm(), "term"),
                p.hasSince()
                        ? entryId(true, p.getSince(), "entry that begins the next group")
                        : EntryId.ZERO);
    }

    private static Event cured(Proto.Cured p) {
        return new Event.Rebuilt(entryId(p.hasReadmission(), p.getReadmission(), "readmission"));
    }
}
