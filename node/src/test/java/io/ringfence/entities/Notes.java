package io.ringfence.entities;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.entity.Entity;
import java.time.Duration;
import java.time.Instant;
import java.util.SplittableRandom;

/** An entity whose commands choose its size, its timers and its effects. */
final class Notes implements Entity<Notes.Note, Notes.Command, Notes.Written, String> {
    record Note(String text, int writes) {}

    /** An empty text keeps the note's text. */
    record Written(String text) {}

    sealed interface Command {
        String id();
    }

    record Write(String id, String text) implements Command {}

    /** Publishes an empty event. */
    record Publish(String id, String outbox) implements Command {}

    /** Changes nothing, and replies with "refused". */
    record Refuse(String id) implements Command {}

    /** Schedules that many timers for the next day. Their names start with the prefix. */
    record Remind(String id, String prefix, int timers) implements Command {}

    record Forward(String id, Remind message) implements Command {}

    /** Deletes the note, after an empty event. */
    record Delete(String id) implements Command {}

    /** Deletes the note without an event, so that the entry is small. */
    record Drop(String id) implements Command {}

    /** Random letters, which the journal cannot compress. */
    static String text(int length) {
        SplittableRandom random = new SplittableRandom();
        StringBuilder text = new StringBuilder(length);
        random.ints(length, 'a', 'z' + 1).forEach(text::appendCodePoint);
        return text.toString();
    }

    @Override
    public String name() {
        return "note";
    }

    @Override
    public String key(Command command) {
        return command.id();
    }

    @Override
    public Note empty() {
        return new Note("", 0);
    }

    @Override
    public Decision<Written, String> decide(Note note, Context context, Command command) {
        if (command instanceof Write c) return Decision.persist(new Written(c.text()), "ok");
        if (command instanceof Publish c) {
            return Decision.publish(c.outbox()).persist(new Written(""), "ok");
        }
        if (command instanceof Remind c) {
            Instant tomorrow = context.time().plus(Duration.ofDays(1));
            Effects all = Effects.NONE;
            for (int i = 0; i < c.timers(); i++) all = all.schedule(c.prefix() + i, tomorrow);
            return all.reply("ok");
        }
        if (command instanceof Forward c) return send(c.message()).reply("ok");
        if (command instanceof Delete) return delete().persist(new Written(""), "ok");
        if (command instanceof Drop) return delete().reply("ok");
        return Decision.reply("refused");
    }

    /** The count has one digit, so that a text of the same length does not grow the note. */
    @Override
    public Note apply(Note note, Written event) {
        return new Note(event.text().isEmpty() ? note.text() : event.text(), note.writes() % 9 + 1);
    }
}
