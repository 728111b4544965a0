package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import java.util.List;
import java.util.Optional;

/** Formats log entries and snapshots for {@link Describe}. */
public final class LogLines {
    private LogLines() {}

    public static String entry(Entry entry) {
        return entry.id() + " " + content(entry.content());
    }

    static String content(Content content) {
        if (content instanceof Content.NoOp) return "-";
        if (content instanceof Content.Command c) return command(c.payload(), c.session());
        if (content instanceof Content.Decided c) return decided(c);
        if (content instanceof Content.VersionRaised c) {
            String format = c.format() > 0 ? ":format:" + c.format() : "";
            String shape = c.shape().isEmpty() ? "" : ":shape:" + c.shape().id();
            return "version:" + c.version() + format + shape + (c.reorders() ? ":reorders" : "");
        }
        if (content instanceof Content.ClockStep c) return "step:" + c.millis() + "ms";
        if (content instanceof Content.OpenSession) return "session";
        if (content instanceof Content.CloseSession c) return "close:" + c.session();
        if (content instanceof Content.SnapshotMarker c) {
            return c.purges() ? "purge:" + c.purgesUpTo() : "mark";
        }
        if (content instanceof Content.Readmitted c) {
            return "readmitted:" + c.replica() + ":" + c.incarnation();
        }
        if (content instanceof Content.MembersChanged c) {
            return "members:" + Describe.members(c.members());
        }
        throw new AssertionError("no line for " + content);
    }

    private static String decided(Content.Decided c) {
        String session = c.session().map(s -> s + ":").orElse("");
        if (c.refusal().isPresent()) return session + "refused";
        List<String> events = c.events().stream().map(LogLines::command).toList();
        return session + "decided:" + String.join("+", events) + effects(c.effects());
    }

    private static String effects(EntryEffects effects) {
        StringBuilder text = new StringBuilder();
        effects.fired().ifPresent(key -> text.append(":fired:").append(key(key)));
        effects.acknowledged()
                .ifPresent(a -> text.append(":acknowledged:" + a.outbox() + ":" + a.upTo()));
        for (String key : effects.cancelled()) text.append(":cancelled:").append(key(key));
        effects.cancelledOwner()
                .ifPresent(owner -> text.append(":cancelled-all:").append(key(owner)));
        for (ScheduledTimer timer : effects.scheduled()) {
            text.append(":scheduled:")
                    .append(key(timer.key()))
                    .append('@')
                    .append(timer.atMillis());
        }
        for (String outbox : effects.outboxes()) text.append(":published:").append(outbox);
        return text.toString();
    }

    private static String key(String key) {
        return command(Payload.utf8(key));
    }

    public static String command(Payload payload, Optional<InSession> session) {
        return session.map(s -> s + ":").orElse("") + command(payload);
    }

    static String command(Payload payload) {
        boolean short1 = payload.size() <= 16;
        String text = short1 ? payload.utf8() : "";
        boolean plain = short1 && !text.isEmpty() && text.chars().allMatch(c -> c > ' ' && c < 127);
        return plain ? text : "(" + payload.size() + " bytes)";
    }

    public static String entries(List<Entry> entries) {
        if (entries.size() > 8) {
            return "["
                    + entry(entries.get(0))
                    + " .. "
                    + entry(entries.get(entries.size() - 1))
                    + "]";
        }
        StringBuilder text = new StringBuilder("[");
        for (Entry e : entries) text.append(text.length() == 1 ? "" : " ").append(entry(e));
        return text.append(']').toString();
    }

    public static String snapshot(Snapshot s) {
        return "snapshot=" + s.id() + " chunks=" + s.chunks();
    }
}
