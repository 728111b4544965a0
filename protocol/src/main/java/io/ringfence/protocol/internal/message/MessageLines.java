package io.ringfence.protocol.internal.message;

import io.ringfence.protocol.Members;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.log.LogLines;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.Locale;
import java.util.Optional;

/** Formats messages as single lines, like {@link Describe}. */
public final class MessageLines {
    private MessageLines() {}

    public static String message(Message message) {
        if (message instanceof Message.FromLeader m) return fromLeader(m);
        if (message instanceof Response m) return response(m);
        if (message instanceof Message.Probe m) return "Probe nonce=" + m.nonce();
        if (message instanceof SnapshotChunkMessage m) return chunk(m);
        if (message instanceof Local.Start m) return "Start nonce=" + m.nonce();
        if (message instanceof Local.Tick m) return "Tick now=" + m.nowMillis();
        if (message instanceof Local.Promote) return "Promote";
        if (message instanceof Local.LocalReplicaFailed m) {
            return "LocalReplicaFailed " + failure(m.failure());
        }
        if (message instanceof MachineMessage.StateTaken m) return "StateTaken at " + m.at();
        if (message instanceof MachineMessage.Halted m) {
            return "Halted at " + m.at() + ": " + m.reason();
        }
        if (message instanceof MachineMessage.Acknowledge m) {
            Acknowledgement a = m.acknowledgement();
            return "Acknowledge #" + m.request() + " " + a.outbox() + " " + a.upTo();
        }
        if (message instanceof Local.MarkSnapshot m) {
            String purge = m.purgesUpTo().value() > 0 ? " purges " + m.purgesUpTo() : "";
            return "MarkSnapshot #" + m.request() + purge;
        }
        if (message instanceof Local.Propose m) {
            return "Propose #" + m.request() + " " + LogLines.command(m.payload(), m.session());
        }
        if (message instanceof Local.OpenSession m) return "OpenSession #" + m.request();
        if (message instanceof Local.CloseSession m) {
            return "CloseSession #" + m.request() + " " + m.session();
        }
        if (message instanceof Local.Read m) return "Read #" + m.request();
        if (message instanceof Local.LeaseRead m) {
            return "LeaseRead #" + m.request() + " now=" + m.nowMillis();
        }
        if (message instanceof Local.Activate m) return "Activate request=" + m.request();
        if (message instanceof Local.MarkKind m) {
            return "MarkKind request=" + m.request() + " " + m.change().text();
        }
        if (message instanceof Local.GroupRelease m) {
            return "GroupRelease version="
                    + m.version()
                    + " format="
                    + m.format()
                    + " shape="
                    + m.shape();
        }
        if (message instanceof Local.Hold) return "Hold";
        if (message instanceof Local.Release) return "Release";
        if (message instanceof Local.EndLease) return "EndLease";
        if (message instanceof MembershipMessage.ReplicasPresent m) {
            return "ReplicasPresent " + m.replicas();
        }
        if (message instanceof MembershipMessage.LeaderResigned m) {
            return "LeaderResigned " + m.leader();
        }
        if (message instanceof MembershipMessage.ChangeMembers m) {
            String ifAt = m.ifAt().map(at -> " if=" + at).orElse("");
            return "ChangeMembers #" + m.request() + " " + Describe.change(m.change()) + ifAt;
        }
        return local(message);
    }

    /** The start of the line of a message on a stream. */
    private static String head(Message message, Term term, StreamId stream) {
        return message.getClass().getSimpleName() + " term=" + term + " stream=" + stream;
    }

    private static String failure(Failure failure) {
        if (failure instanceof Failure.Transient f) return "transient: " + f.reason();
        if (failure instanceof Failure.Superseded f) return "superseded: " + f.reason();
        if (failure instanceof Failure.Permanent f) return "permanent: " + f.cause();
        throw new AssertionError("no line for " + failure);
    }

    private static String local(Message message) {
        if (message instanceof Local.Recovered) return "Recovered";
        if (message instanceof Local.FoundAnew m) {
            return "FoundAnew nonce=" + m.nonce() + (m.quarantined() ? " quarantined" : "");
        }
        if (message instanceof Local.RestoreBackup m) {
            return "RestoreBackup nonce=" + m.nonce() + " snapshot=" + m.snapshot().id();
        }
        if (message instanceof MembershipMessage.LeaderNodeLost m) {
            return "LeaderNodeLost replica=" + m.localReplica();
        }
        if (message instanceof Local.FingerprintTaken m) {
            return "FingerprintTaken " + Describe.applied(m.fingerprint());
        }
        if (message instanceof Local.SnapshotWritten m) {
            return "SnapshotWritten " + LogLines.snapshot(m.snapshot());
        }
        if (message instanceof Local.ChunksFound m) {
            return "ChunksFound snapshot=" + m.snapshot() + " stored=" + m.stored().size();
        }
        if (message instanceof Local.ChunkStored m) {
            return "ChunkStored snapshot=" + m.snapshot() + " chunk=" + m.chunk();
        }
        if (message instanceof Local.SnapshotChecked m) {
            return "SnapshotChecked snapshot=" + m.snapshot() + " " + m.flaw().orElse("sound");
        }
        if (message instanceof Local.SnapshotLost m) {
            return "SnapshotLost snapshot=" + m.snapshot() + ": " + m.reason();
        }
        throw new AssertionError("no line for " + message);
    }

    private static String chunk(SnapshotChunkMessage m) {
        String of = " term=" + m.term() + " snapshot=" + m.snapshot() + " chunk=" + m.chunk();
        if (m instanceof SnapshotChunkMessage.FetchChunk) return "FetchChunk" + of;
        if (m instanceof SnapshotChunkMessage.ChunkFetched p) {
            return "ChunkFetched" + of + " bytes=" + p.bytes().size();
        }
        if (m instanceof SnapshotChunkMessage.ChunkRefused p) {
            return "ChunkRefused" + of + ": " + p.reason();
        }
        throw new AssertionError("no line for " + m);
    }

    private static String report(Report report) {
        StringBuilder text = new StringBuilder();
        for (Fingerprint f : report.fingerprints()) {
            text.append(" applied=").append(Describe.applied(f));
        }
        report.snapshot().ifPresent(s -> text.append(" snapshot=").append(s.id()));
        report.snapshot().flatMap(Snapshot::copyOf).ifPresent(r -> text.append(" copy-of=" + r));
        if (report.restoring()) text.append(" restoring");
        return text.toString();
    }

    private static String fromLeader(Message.FromLeader message) {
        if (message instanceof Message.RequestVote m) return "RequestVote term=" + m.term();
        if (message instanceof Message.Found m) {
            return "Found term=" + m.term() + " group=" + Describe.founding(m.founding());
        }
        if (message instanceof Message.FetchLog m) {
            return "FetchLog term=" + m.term() + " last=" + m.last() + " after=" + m.after();
        }
        if (message instanceof Message.OpenStream m) {
            return head(m, m.term(), m.stream())
                    + " group="
                    + Describe.founding(m.founding())
                    + m.rebuilds().map(incarnation -> " rebuilds=" + incarnation).orElse("")
                    + m.joins().map(at -> " joins=" + at).orElse("");
        }
        if (message instanceof Message.Append m) {
            return head(m, m.term(), m.stream())
                    + " after="
                    + m.previous()
                    + " commit="
                    + m.commitIndex()
                    + " round="
                    + m.round()
                    + " entries="
                    + LogLines.entries(m.entries())
                    + (m.quiet() ? " quiet" : "");
        }

        if (message instanceof Message.InstallSnapshot m) {
            return head(m, m.term(), m.stream())
                    + " "
                    + LogLines.snapshot(m.snapshot())
                    + " source="
                    + m.source()
                    + (m.confirmed() ? "" : " unconfirmed");
        }
        if (message instanceof Message.HoldVote m) {
            return head(m, m.term(), m.stream()) + " round=" + m.round() + " millis=" + m.millis();
        }
        if (message instanceof Message.Quarantine m) {
            return head(m, m.term(), m.stream()) + ": " + m.reason();
        }
        throw new AssertionError("no line for " + message);
    }

    private static String response(Response message) {
        if (message instanceof Response.ProbeAnswer m) {
            String hears = m.hears().map(LeaderId::toString).orElse("none");
            return "ProbeAnswer term="
                    + m.term()
                    + " last="
                    + m.last()
                    + " hears="
                    + hears
                    + " group="
                    + Describe.founding(m.founding())
                    + members(m.members())
                    + (m.consent().requested() ? " init" : "")
                    + (m.consent().objection().isPresent() ? " objects" : "");
        }
        if (message instanceof Response.Granted m) {
            return "Granted term="
                    + m.term()
                    + " last="
                    + m.last()
                    + " commit="
                    + m.commitIndex()
                    + m.snapshot().map(s -> " snapshot=" + s.id()).orElse("")
                    + " group="
                    + Describe.founding(m.founding())
                    + members(m.members());
        }
        if (message instanceof Response.VoteTaken m) {
            return "VoteTaken term=" + m.term() + " by=" + m.takenBy();
        }
        return refusal(message);
    }

    private static String members(Optional<Members> members) {
        return members.map(m -> " members=" + Describe.members(m)).orElse("");
    }

    private static String refusal(Response message) {
        if (message instanceof Response.Fenced m) {
            return "Fenced boundary="
                    + m.boundary().name().toLowerCase(Locale.ROOT)
                    + " term="
                    + m.term()
                    + " stale="
                    + m.stale();
        }
        if (message instanceof Response.Refused m) {
            return "Refused boundary="
                    + m.boundary().name().toLowerCase(Locale.ROOT)
                    + " term="
                    + m.term()
                    + ": "
                    + m.reason();
        }
        return logResponse(message);
    }

    private static String logResponse(Response message) {
        if (message instanceof Response.FoundAccepted m) {
            return "FoundAccepted term=" + m.term() + " group=" + m.group();
        }
        if (message instanceof Response.LogFetched m) {
            return "LogFetched term="
                    + m.term()
                    + " after="
                    + m.after()
                    + " entries="
                    + LogLines.entries(m.entries());
        }
        if (message instanceof Response.FetchMismatch m) {
            boolean cut = !m.base().equals(LogPosition.ZERO);
            return "FetchMismatch term="
                    + m.term()
                    + " after="
                    + m.after()
                    + " hint="
                    + m.hint()
                    + (cut ? " base=" + m.base().id() : "");
        }
        return streamResponse(message);
    }

    private static String streamResponse(Response message) {
        if (message instanceof Response.StreamOpened m) {
            return head(m, m.term(), m.stream())
                    + " last="
                    + m.last()
                    + " commit="
                    + m.commitIndex()
                    + (m.program().reader() ? " reader" : "")
                    + (m.program().version() > 0 ? " version=" + m.program().version() : "")
                    + (m.program().format() > 0 ? " format=" + m.program().format() : "");
        }
        if (message instanceof Response.StreamUnknown m) {
            return head(m, m.term(), m.stream());
        }
        if (message instanceof Response.Appended m) {
            return head(m, m.term(), m.stream())
                    + " match="
                    + m.match()
                    + " round="
                    + m.round()
                    + report(m.report());
        }
        if (message instanceof Response.VoteHeld m) {
            return head(m, m.term(), m.stream()) + " round=" + m.round();
        }
        if (message instanceof Response.Mismatch m) {
            return head(m, m.term(), m.stream()) + " hint=" + m.hint() + " round=" + m.round();
        }

        if (message instanceof Response.SnapshotProgress m) {
            return head(m, m.term(), m.stream())
                    + " snapshot="
                    + m.snapshot()
                    + " source="
                    + m.source()
                    + " stored="
                    + m.stored()
                    + (m.found() == 0 ? "" : " found=" + m.found())
                    + m.trouble().map(t -> ": " + t).orElse("");
        }
        throw new AssertionError("no line for " + message);
    }
}
