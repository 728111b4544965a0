package io.ringfence.entities;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;

/** An entity whose small commands choose the sizes of its state, its event and its reply. */
public final class Crate implements Entity<String, Crate.Command, Crate.Filled, String> {
    /** The limit of a state and of a reply, with the default settings. */
    public static final int LIMIT = 1 << 20;

    /** The most that a reply may have beside the JSON around it. */
    public static final int REPLY_MAX = LIMIT - "{\"crate\":\"\"}".length();

    private static final String LETTERS = Notes.text(2 * LIMIT);

    public sealed interface Command {
        String id();
    }

    /** The JSON of the state gets that size. The reply and the event get that many letters. */
    public record Fill(String id, int stateBytes, int replyLetters, int eventLetters)
            implements Command {
        public Fill(String id, int stateBytes) {
            this(id, stateBytes, 0, 0);
        }
    }

    /** Changes nothing, as a command or as a query. */
    public record Look(String id, int replyLetters) implements Command {}

    /** Deletes the entity after an event that gives its state that size. */
    public record Scrap(String id, int stateBytes) implements Command {}

    public record Filled(int stateBytes, String note) {}

    /** The state whose JSON has that size. It is random, so it compresses little. */
    public static String state(int bytes) {
        return letters(bytes - 2);
    }

    private static String letters(int count) {
        return LETTERS.substring(0, count);
    }

    @Override
    public String name() {
        return "crate";
    }

    @Override
    public String key(Command command) {
        return command.id();
    }

    @Override
    public String empty() {
        return "";
    }

    @Override
    public Decision<Filled, String> decide(String state, Context context, Command command) {
        if (command instanceof Fill c) {
            return Decision.persist(
                    new Filled(c.stateBytes(), letters(c.eventLetters())),
                    letters(c.replyLetters()));
        }
        if (command instanceof Scrap c) return delete().persist(new Filled(c.stateBytes(), ""), "");
        return Decision.reply(letters(((Look) command).replyLetters()));
    }

    @Override
    public String apply(String state, Filled event) {
        return state(event.stateBytes());
    }
}
