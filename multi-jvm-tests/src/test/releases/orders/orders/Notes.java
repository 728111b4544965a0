package orders;

import java.util.List;
import java.util.stream.Stream;

/**
 * The latest texts about an entity, which may make it large.
 *
 * @param count of the commands that have added texts, so one that is applied twice shows
 */
public record Notes(int count, List<String> texts) {
    /**
     * @param earlier null before the first note
     */
    static Notes add(Notes earlier, List<String> texts, int kept) {
        if (earlier == null) earlier = new Notes(0, List.of());
        List<String> all = Stream.concat(earlier.texts().stream(), texts.stream()).toList();
        return new Notes(
                earlier.count() + 1, all.stream().skip(Math.max(0, all.size() - kept)).toList());
    }
}
