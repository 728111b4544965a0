package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.boundary;
import static io.ringfence.persistence.internal.codec.ValueCodec.dataFormat;
import static io.ringfence.persistence.internal.codec.ValueCodec.entryId;
import static io.ringfence.persistence.internal.codec.ValueCodec.founding;
import static io.ringfence.persistence.internal.codec.ValueCodec.group;
import static io.ringfence.persistence.internal.codec.ValueCodec.index;
import static io.ringfence.persistence.internal.codec.ValueCodec.leader;
import static io.ringfence.persistence.internal.codec.ValueCodec.machineVersion;
import static io.ringfence.persistence.internal.codec.ValueCodec.number;
import static io.ringfence.persistence.internal.codec.ValueCodec.optional;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.replica;
import static io.ringfence.persistence.internal.codec.ValueCodec.round;
import static io.ringfence.persistence.internal.codec.ValueCodec.standing;
import static io.ringfence.persistence.internal.codec.ValueCodec.stream;
import static io.ringfence.persistence.internal.codec.ValueCodec.term;
import static io.ringfence.persistence.internal.codec.ValueCodec.text;

import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.message.ClockReading;
import io.ringfence.protocol.internal.message.Consent;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Standing;
import java.util.Optional;
import java.util.OptionalLong;

/** Encodes a replica's responses as part of a message. */
final class ResponseCodec {
    private ResponseCodec() {}

    static Proto.Answer record(Response response) {
        Proto.Answer.Builder record =
                Proto.Answer.newBuilder()
                        .setFrom(proto(response.from()))
                        .setTerm(response.term().value())
                        .setLeader(proto(response.leader()));
        if (response instanceof Response.ProbeAnswer m) {
            record.setProbeAnswer(probeAnswer(m));
        } else if (response instanceof Response.Granted m) {
            record.setGranted(granted(m));
        } else if (response instanceof Response.VoteTaken m) {
            record.getVoteTakenBuilder().setTakenBy(proto(m.takenBy()));
        } else if (response instanceof Response.Fenced m) {
            record.getFencedBuilder().setBoundary(proto(m.boundary())).setStale(m.stale().value());
        } else if (response instanceof Response.Refused m) {
            record.getRefusedBuilder().setBoundary(proto(m.boundary())).setReason(m.reason());
        } else if (response instanceof Response.FoundAccepted m) {
            record.getFoundAcceptedBuilder().setGroup(proto(m.group()));
            if (m.version() > 0) {
                record.getFoundAcceptedBuilder().setVersion(machineVersion(m.version()));
            }
            if (m.format() > 0) record.getFoundAcceptedBuilder().setFormat(dataFormat(m.format()));
            ShapeCodec.record(m.shape()).ifPresent(record.getFoundAcceptedBuilder()::setShape);
            record.getFoundAcceptedBuilder().setManual(m.manual());
        } else {
            setLogResponse(record, response);
        }
        return record.build();
    }

    private static void setLogResponse(Proto.Answer.Builder record, Response response) {
        if (response instanceof Response.LogFetched m) {
            record.getLogFetchedBuilder()
                    .setAfter(proto(m.after()))
                    .addAllEntries(EntryCodec.encodeAll(m.entries()));
        } else if (response instanceof Response.FetchMismatch m) {
            record.setFetchMismatch(fetchMismatch(m));
        } else if (response instanceof Response.StreamOpened m) {
            record.getStreamOpenedBuilder()
                    .setStream(m.stream().value())
                    .setLast(proto(m.last()))
                    .setCommitIndex(m.commitIndex().value())
                    .setReader(m.program().reader())
                    .setManual(m.program().manual());
            ShapeCodec.record(m.program().shape())
                    .ifPresent(record.getStreamOpenedBuilder()::setShape);
            int version = m.program().version();
            if (version > 0) record.getStreamOpenedBuilder().setVersion(machineVersion(version));
            int format = m.program().format();
            if (format > 0) record.getStreamOpenedBuilder().setFormat(dataFormat(format));
        } else if (response instanceof Response.StreamUnknown m) {
            record.getStreamUnknownBuilder().setStream(m.stream().value());
        } else if (response instanceof Response.Appended m) {
            record.setAppended(appended(m));
        } else if (response instanceof Response.Mismatch m) {
            record.getMismatchBuilder()
                    .setStream(m.stream().value())
                    .setHint(m.hint().value())
                    .setRound(m.round().value());
        } else if (response instanceof Response.SnapshotProgress m) {
            record.setSnapshotProgress(snapshotProgress(m));
        } else if (response instanceof Response.VoteHeld m) {
            record.getVoteHeldBuilder().setStream(m.stream().value()).setRound(m.round().value());
        } else {
            throw new AssertionError("no codec for " + response);
        }
    }

    static Response response(Proto.Answer record) {
        Header header =
                new Header(
                        standing(record.hasFrom(), record.getFrom()),
                        term(record.hasTerm(), record.getTerm(), "term"),
                        leader(record.hasLeader(), record.getLeader(), "leader"));
        return switch (record.getKindCase()) {
            case PROBE_ANSWER -> header.probeAnswer(record.getProbeAnswer());
            case GRANTED -> header.granted(record.getGranted());
            case VOTE_TAKEN -> header.voteTaken(record.getVoteTaken());
            case FENCED -> header.fenced(record.getFenced());
            case REFUSED -> header.refused(record.getRefused());
            case FOUND_ACCEPTED -> header.foundAccepted(record.getFoundAccepted());
            case LOG_FETCHED -> header.logFetched(record.getLogFetched());
            case FETCH_MISMATCH -> header.fetchMismatch(record.getFetchMismatch());
            case STREAM_OPENED -> header.streamOpened(record.getStreamOpened());
            case STREAM_UNKNOWN -> header.streamUnknown(record.getStreamUnknown());
            case APPENDED -> header.appended(record.getAppended());
            case MISMATCH -> header.mismatch(record.getMismatch());
            case SNAPSHOT_PROGRESS -> header.snapshotProgress(record.getSnapshotProgress());
            case VOTE_HELD -> header.voteHeld(record.getVoteHeld());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException("the answer is of no kind known here");
        };
    }

    private static Proto.ProbeAnswer probeAnswer(Response.ProbeAnswer m) {
        Proto.ProbeAnswer.Builder record =
                Proto.ProbeAnswer.newBuilder().setNonce(m.nonce().value()).setLast(proto(m.last()));
        m.hears().ifPresent(leader -> record.setHears(proto(leader)));
        m.founding().ifPresent(founding -> record.setFounding(proto(founding)));
        m.members().ifPresent(members -> record.setMembers(MembersCodec.record(members)));
        if (m.consent().requested()) record.setInit(true);
        m.consent().objection().ifPresent(record::setObjection);
        return record.build();
    }

    private static Proto.Granted granted(Response.Granted m) {
        Proto.Granted.Builder record =
                Proto.Granted.newBuilder()
                        .setLast(proto(m.last()))
                        .setCommitIndex(m.commitIndex().value());
        m.founding().ifPresent(founding -> record.setFounding(proto(founding)));
        m.snapshot().ifPresent(snapshot -> record.setSnapshot(SnapshotCodec.record(snapshot)));
        m.members().ifPresent(members -> record.setMembers(MembersCodec.record(members)));
        m.clock().ifPresent(clock -> record.setClock(clockReading(clock)));
        return record.build();
    }

    private static Proto.HeapReading heapReading(HeapReading heap) {
        Proto.HeapReading.Builder record =
                Proto.HeapReading.newBuilder()
                        .setLevel(heap.level().number())
                        .setLiveBytes(heap.liveBytes())
                        .setMaxBytes(heap.maxBytes())
                        .setFullBytes(heap.fullBytes());
        heap.disk()
                .ifPresent(
                        disk ->
                                record.getDiskBuilder()
                                        .setDirectory(disk.directory())
                                        .setFreeBytes(disk.freeBytes())
                                        .setNeededBytes(disk.neededBytes())
                                        .setLargest(disk.largest()));
        return record.build();
    }

    private static Proto.LogRoom logRoom(LogRoom room) {
        Proto.LogRoom.Builder record =
                Proto.LogRoom.newBuilder()
                        .setFirstBytes(room.firstBytes())
                        .setLimitBytes(room.limit().bytes())
                        .setFailing(room.limit().failing());
        if (room.limit().isPacing()) {
            record.getPaceBuilder().setSavedBytes(room.limit().savedBytes());
        }
        return record.build();
    }

    private static Proto.ClockReading clockReading(ClockReading clock) {
        Proto.ClockReading.Builder record =
                Proto.ClockReading.newBuilder()
                        .setWallMillis(clock.wallMillis())
                        .setNowMillis(clock.nowMillis());
        clock.lastEntryAgeMillis().ifPresent(age -> record.getLastEntryAgeBuilder().setMillis(age));
        return record.build();
    }

    private static Proto.FetchMismatch fetchMismatch(Response.FetchMismatch m) {
        Proto.FetchMismatch.Builder record =
                Proto.FetchMismatch.newBuilder()
                        .setAfter(proto(m.after()))
                        .setHint(m.hint().value());
        if (!m.base().equals(LogPosition.ZERO)) record.setBase(SnapshotCodec.record(m.base()));
        return record.build();
    }

    private static Proto.Appended appended(Response.Appended m) {
        Proto.Appended.Builder record =
                Proto.Appended.newBuilder()
                        .setStream(m.stream().value())
                        .setMatch(m.match().value())
                        .setRound(m.round().value())
                        .setSentMillis(m.sentMillis());
        Report report = m.report();
        for (Fingerprint f : report.fingerprints()) record.addFingerprints(SnapshotCodec.record(f));
        report.snapshot().ifPresent(s -> record.setSnapshot(SnapshotCodec.record(s)));
        if (report.restoring()) record.setRestoring(true);
        report.halted().ifPresent(record::setHalted);
        record.setComparable(report.comparable());
        if (!report.room().equals(LogRoom.UNLIMITED)) record.setRoom(logRoom(report.room()));
        if (m.heap().level() != HeapLevel.ROOM) record.setHeap(heapReading(m.heap()));
        m.clock().ifPresent(clock -> record.setClock(clockReading(clock)));
        return record.build();
    }

    private static Proto.SnapshotProgress snapshotProgress(Response.SnapshotProgress m) {
        Proto.SnapshotProgress.Builder record =
                Proto.SnapshotProgress.newBuilder()
                        .setStream(m.stream().value())
                        .setSnapshot(SnapshotCodec.record(m.snapshot()))
                        .setSource(m.source().name())
                        .setStored(m.stored());
        if (m.found() > 0) record.setFound(m.found());
        m.trouble().ifPresent(record::setTrouble);
        return record.build();
    }

    /** The fields that all responses share. Decodes each kind of response. */
    private record Header(Standing from, Term term, LeaderId leader) {
        Response probeAnswer(Proto.ProbeAnswer p) {
            return new Response.ProbeAnswer(
                    from,
                    term,
                    leader,
                    new Nonce(number(p.hasNonce(), p.getNonce(), "nonce")),
                    entryId(p.hasLast(), p.getLast(), "last entry"),
                    optional(p.hasHears(), p.getHears(), l -> ValueCodec.leader(true, l, "hears")),
                    optional(p.hasFounding(), p.getFounding(), f -> founding(true, f)),
                    members(p.hasMembers(), p.getMembers()),
                    new Consent(
                            p.getInit(), optional(p.hasObjection(), p.getObjection(), why -> why)));
        }

        private static Optional<Members> members(boolean present, Proto.Members p) {
            return optional(present, p, members -> MembersCodec.members(true, members));
        }

        Response granted(Proto.Granted p) {
            return new Response.Granted(
                    from,
                    term,
                    leader,
                    entryId(p.hasLast(), p.getLast(), "last entry"),
                    optional(
                            p.hasSnapshot(), p.getSnapshot(), s -> SnapshotCodec.snapshot(true, s)),
                    index(p.hasCommitIndex(), p.getCommitIndex(), "commit index"),
                    optional(p.hasFounding(), p.getFounding(), f -> founding(true, f)),
                    members(p.hasMembers(), p.getMembers()),
                    optional(p.hasClock(), p.getClock(), Header::clock));
        }

        private static ClockReading clock(Proto.ClockReading p) {
            Proto.Age age = p.getLastEntryAge();
            return new ClockReading(
                    number(p.hasWallMillis(), p.getWallMillis(), "wall clock"),
                    p.hasLastEntryAge()
                            ? OptionalLong.of(
                                    number(
                                            age.hasMillis(),
                                            age.getMillis(),
                                            "age of the last entry"))
                            : OptionalLong.empty(),
                    p.getNowMillis());
        }

        Response voteTaken(Proto.VoteTaken p) {
            LeaderId takenBy = ValueCodec.leader(p.hasTakenBy(), p.getTakenBy(), "vote's owner");
            return new Response.VoteTaken(from, term, leader, takenBy);
        }

        Response fenced(Proto.Fenced p) {
            return new Response.Fenced(
                    from,
                    term,
                    leader,
                    boundary(p.hasBoundary(), p.getBoundary()),
                    ValueCodec.term(p.hasStale(), p.getStale(), "stale term"));
        }

        Response refused(Proto.Refused p) {
            return new Response.Refused(
                    from,
                    term,
                    leader,
                    boundary(p.hasBoundary(), p.getBoundary()),
                    text(p.hasReason(), p.getReason(), "reason"));
        }

        Response foundAccepted(Proto.FoundAccepted p) {
            return new Response.FoundAccepted(
                    from,
                    term,
                    leader,
                    group(p.hasGroup(), p.getGroup()),
                    machineVersion(p.hasVersion(), p.getVersion()),
                    dataFormat(p.hasFormat(), p.getFormat()),
                    ShapeCodec.shape(p.getShape()),
                    p.getManual());
        }

        Response logFetched(Proto.LogFetched p) {
            EntryId after = entryId(p.hasAfter(), p.getAfter(), "entry before");
            return new Response.LogFetched(
                    from, term, leader, after, EntryCodec.decodeAll(after, p.getEntriesList()));
        }

        Response fetchMismatch(Proto.FetchMismatch p) {
            return new Response.FetchMismatch(
                    from,
                    term,
                    leader,
                    entryId(p.hasAfter(), p.getAfter(), "entry before"),
                    index(p.hasHint(), p.getHint(), "hint"),
                    p.hasBase()
                            ? SnapshotCodec.position(true, p.getBase(), "log's base")
                            : LogPosition.ZERO);
        }

        Response streamOpened(Proto.StreamOpened p) {
            return new Response.StreamOpened(
                    from,
                    term,
                    leader,
                    stream(p.hasStream(), p.getStream()),
                    entryId(p.hasLast(), p.getLast(), "last entry"),
                    index(p.hasCommitIndex(), p.getCommitIndex(), "commit index"),
                    new Program(
                            p.getReader(),
                            machineVersion(p.hasVersion(), p.getVersion()),
                            dataFormat(p.hasFormat(), p.getFormat()),
                            ShapeCodec.shape(p.getShape()),
                            p.getManual()));
        }

        Response streamUnknown(Proto.StreamUnknown p) {
            return new Response.StreamUnknown(
                    from, term, leader, stream(p.hasStream(), p.getStream()));
        }

        Response appended(Proto.Appended p) {
            return new Response.Appended(
                    from,
                    term,
                    leader,
                    stream(p.hasStream(), p.getStream()),
                    index(p.hasMatch(), p.getMatch(), "match"),
                    round(p.hasRound(), p.getRound()),
                    new Report(
                            p.getFingerprintsList().stream()
                                    .map(SnapshotCodec::fingerprint)
                                    .toList(),
                            optional(
                                    p.hasSnapshot(),
                                    p.getSnapshot(),
                                    s -> SnapshotCodec.snapshot(true, s)),
                            p.getRestoring(),
                            p.hasHalted() ? Optional.of(p.getHalted()) : Optional.empty(),
                            p.getComparable(),
                            p.hasRoom() ? room(p.getRoom()) : LogRoom.UNLIMITED),
                    p.getSentMillis(),
                    optional(p.hasClock(), p.getClock(), Header::clock),
                    p.hasHeap() ? heap(p.getHeap()) : HeapReading.ROOM);
        }

        /** Sizes are added to one another, so the largest numbers would overflow. */
        private static long size(boolean present, long bytes, String field) {
            if (number(present, bytes, field) >= 0 && bytes <= LogLimit.NONE.bytes()) return bytes;
            throw new IllegalArgumentException("the " + field + " is out of range: " + bytes);
        }

        private static LogRoom room(Proto.LogRoom p) {
            long limitBytes = number(p.hasLimitBytes(), p.getLimitBytes(), "limit of the log");
            Proto.SnapshotPace pace = p.getPace();
            long savedBytes =
                    p.hasPace()
                            ? size(pace.hasSavedBytes(), pace.getSavedBytes(), "saved room")
                            : 0;
            return new LogRoom(
                    size(p.hasFirstBytes(), p.getFirstBytes(), "start of the log"),
                    new LogLimit(limitBytes, p.getFailing(), savedBytes));
        }

        private static HeapReading heap(Proto.HeapReading p) {
            HeapReading reading =
                    new HeapReading(
                            HeapLevel.of(number(p.hasLevel(), p.getLevel(), "level of the heap")),
                            size(p.hasLiveBytes(), p.getLiveBytes(), "live heap"),
                            size(p.hasMaxBytes(), p.getMaxBytes(), "size of the heap"),
                            size(p.hasFullBytes(), p.getFullBytes(), "full mark"),
                            /* measuring= */ false,
                            p.hasDisk() ? Optional.of(disk(p.getDisk())) : Optional.empty());
            return reading.hasRoom() ? HeapReading.ROOM : reading;
        }

        private static HeapReading.Disk disk(Proto.DiskReading p) {
            return new HeapReading.Disk(
                    p.getDirectory(),
                    size(p.hasFreeBytes(), p.getFreeBytes(), "free disk space"),
                    size(p.hasNeededBytes(), p.getNeededBytes(), "needed disk space"),
                    p.getLargest());
        }

        Response snapshotProgress(Proto.SnapshotProgress p) {
            return new Response.SnapshotProgress(
                    from,
                    term,
                    leader,
                    stream(p.hasStream(), p.getStream()),
                    SnapshotCodec.id(p.hasSnapshot(), p.getSnapshot()),
                    replica(p.hasSource(), p.getSource(), "source"),
                    SnapshotCodec.count(p.hasStored(), p.getStored(), "number of chunks"),
                    SnapshotCodec.count(true, p.getFound(), "number of chunks found"),
                    p.hasTrouble() ? Optional.of(p.getTrouble()) : Optional.empty());
        }

        Response voteHeld(Proto.VoteHeld p) {
            return new Response.VoteHeld(
                    from,
                    term,
                    leader,
                    stream(p.hasStream(), p.getStream()),
                    round(p.hasRound(), p.getRound()));
        }

        Response mismatch(Proto.Mismatch p) {
            return new Response.Mismatch(
                    from,
                    term,
                    leader,
                    stream(p.hasStream(), p.getStream()),
                    index(p.hasHint(), p.getHint(), "hint"),
                    round(p.hasRound(), p.getRound()));
        }
    }
}
