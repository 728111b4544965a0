package io.ringfence.app.command.mistakes;

import java.util.ArrayList;
import java.util.List;

/** A command line, without the program's name. */
record Line(List<String> words) {
    /** The arguments replace whole words, so that a path may contain spaces. */
    static Line of(String format, Object... arguments) {
        List<String> words = new ArrayList<>();
        int next = 0;
        for (String word : format.split(" ", -1)) {
            words.add(word.equals("%s") ? arguments[next++].toString() : word);
        }
        return new Line(words);
    }

    Line with(String more, Object... arguments) {
        List<String> all = new ArrayList<>(words);
        all.addAll(of(more, arguments).words());
        return new Line(all);
    }

    /** For a group on a node that runs. */
    Line at(Node node, String group) {
        return with("--url %s --timeout 30s", node.url(group));
    }

    /** For a node that is stopped. */
    Line on(Node node) {
        Line line = words.contains("--replica") ? this : with("--replica %s", node.id);
        Line local = line.with("--data-dir %s", node.directory);
        String options = "--jdbc-url %s --jdbc-user %s --jdbc-password %s";
        return node.database
                .map(own -> local.with(options, own.jdbcUrl(), own.user(), own.password()))
                .orElse(local);
    }

    String[] toArray() {
        return words.toArray(String[]::new);
    }

    @Override
    public String toString() {
        return String.join(" ", words).replaceAll(" --jdbc-user .*", "");
    }
}
