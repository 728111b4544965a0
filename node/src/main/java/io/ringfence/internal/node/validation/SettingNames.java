package io.ringfence.internal.node.validation;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Helps to find misspelled settings. */
public final class SettingNames {
    /** Sections with arbitrary keys: other libraries' settings, groups, profiles and plugins. */
    private static final Set<String> FREE_FORM =
            Set.of(
                    "actor-system",
                    "actor-systems",
                    "akka-defaults",
                    "coordination",
                    "dispatcher",
                    "journal",
                    "journal-dispatcher",
                    "journals",
                    "profiles",
                    "properties",
                    "settings",
                    "snapshot-store");

    private SettingNames() {}

    /**
     * Whether a path below {@code ringfence} may have keys that no {@code reference.conf} lists.
     */
    public static boolean isFreeForm(List<String> path) {
        return path.stream().anyMatch(FREE_FORM::contains);
    }

    /** The closest known name; empty if more than a third of the letters differ. */
    public static Optional<String> nearest(String typed, Collection<String> known) {
        return known.stream()
                .min(Comparator.<String>comparingInt(name -> distance(typed, name)))
                .filter(name -> distance(typed, name) <= Math.max(1, typed.length() / 3));
    }

    /** The edit distance: insertions, deletions, substitutions and adjacent transpositions. */
    public static int distance(String a, String b) {
        int[][] d = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    d[i][j] = i + j;
                    continue;
                }
                int change = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
                d[i][j] =
                        Math.min(d[i - 1][j - 1] + change, Math.min(d[i - 1][j], d[i][j - 1]) + 1);
                boolean swapped =
                        i > 1
                                && j > 1
                                && a.charAt(i - 1) == b.charAt(j - 2)
                                && a.charAt(i - 2) == b.charAt(j - 1);
                if (swapped) d[i][j] = Math.min(d[i][j], d[i - 2][j - 2] + 1);
            }
        }
        return d[a.length()][b.length()];
    }
}
