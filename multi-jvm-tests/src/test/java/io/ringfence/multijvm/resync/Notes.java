package io.ringfence.multijvm.resync;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.http.OperatorHttp;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** An application whose state is one map, with the default codecs. */
public final class Notes implements EventSourced<Notes.State, Notes.Note, Notes.Note, String> {
    private static final Duration WITHIN = Duration.ofSeconds(60);

    public record State(PMap<String, String> notes) {}

    /** A command, its event, or a query. An empty text deletes the note. */
    public record Note(String key, String text) {}

    /**
     * Reads lines with a request's name, {@code put}, {@code delete} or {@code get}, the first key,
     * the number of keys, and the length of their texts. Sends these at once, and prints the name,
     * how many were done, and the first other outcome.
     *
     * @param arguments the replica's directory, the port for HTTP, and the voters
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var group = Group.of("notes", new Notes()).withVoters(arguments[2].split(",", -1));
        ReplicaHost<Note, String> host = ReplicaHost.start(group, Path.of(arguments[0]));
        OperatorHttp.start(host, "127.0.0.1", Integer.parseInt(arguments[1]));
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] words = line.split(" ", -1);
            System.out.println(words[0] + " " + run(host, words));
        }
    }

    private static String run(ReplicaHost<Note, String> host, String[] words) {
        List<CompletableFuture<Outcome<String>>> sent = new ArrayList<>();
        int first = Integer.parseInt(words[2]);
        for (int key = first; key < first + Integer.parseInt(words[3]); key++) {
            Note note = new Note("k" + key, text(key, Integer.parseInt(words[4])));
            sent.add(send(host, words[1], note).toCompletableFuture());
        }
        List<Outcome<String>> others =
                sent.stream()
                        .map(CompletableFuture::join)
                        .filter(o -> !(o instanceof Outcome.Done<String> d && d.result().isEmpty()))
                        .toList();
        return (sent.size() - others.size()) + " " + (others.isEmpty() ? "" : others.get(0));
    }

    private static CompletionStage<Outcome<String>> send(
            ReplicaHost<Note, String> host, String verb, Note note) {
        return switch (verb) {
            case "put" -> host.submit(note, WITHIN);
            case "delete" -> host.submit(new Note(note.key(), ""), WITHIN);
            default -> host.group().thenCompose(here -> here.query(note, WITHIN));
        };
    }

    static String text(int key, int length) {
        return key + "x".repeat(length);
    }

    @Override
    public State empty() {
        return new State(HashTreePMap.empty());
    }

    @Override
    public Decision<Note, String> decide(State state, Context context, Note note) {
        return Decision.persist(note, "");
    }

    @Override
    public State apply(State state, Note note) {
        PMap<String, String> notes = state.notes();
        return new State(
                note.text().isEmpty()
                        ? notes.minus(note.key())
                        : notes.plus(note.key(), note.text()));
    }

    /** Replies with nothing if the state has that very note. */
    @Override
    public String query(State state, Context context, Note note) {
        return note.text().equals(state.notes().get(note.key())) ? "" : "lacks " + note.key();
    }

    @Override
    public Optional<String> change(State before, Context context, List<Note> events, State after) {
        return Optional.of(events.get(0).text());
    }
}
