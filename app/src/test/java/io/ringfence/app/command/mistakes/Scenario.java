package io.ringfence.app.command.mistakes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * What a seed chooses.
 *
 * @param external whether the journals are in a database server of the operator's
 */
record Scenario(
        Procedure procedure,
        boolean external,
        List<String> groups,
        Layout before,
        Layout after,
        List<Mistake> mistakes) {
    enum Procedure {
        RESTORE,
        REPARTITION,
        RECOVERY
    }

    record Layout(List<String> nodes, int partitions) {}

    /** The first numbers of {@link Random} are alike for consecutive seeds. */
    static Random random(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    static Scenario of(Random random) {
        Procedure procedure = Procedure.values()[random.nextInt(Procedure.values().length)];
        boolean external = random.nextBoolean();
        List<String> groups = random.nextInt(3) == 0 ? List.of("bank", "cards") : List.of("bank");
        boolean recovers = procedure == Procedure.RECOVERY;
        int count = 1 + random.nextInt(3);
        Layout before =
                new Layout(names("r", recovers ? random.nextInt(3, 5) : few(random)), count);
        Layout after =
                new Layout(
                        names(random.nextBoolean() ? "r" : "n", few(random)),
                        procedure == Procedure.RESTORE ? count : other(count, random));
        if (recovers) after = before;
        Scenario flawless = new Scenario(procedure, external, groups, before, after, List.of());
        List<Mistake> all = new ArrayList<>(List.of(Mistake.values()));
        Collections.shuffle(all, random);
        List<Mistake> mistakes =
                all.stream()
                        .filter(each -> each.fits(flawless))
                        .limit(random.nextInt(2, 5))
                        .toList();
        return new Scenario(procedure, external, groups, before, after, mistakes);
    }

    /** Another number of partitions. */
    static int other(int count, Random random) {
        return 1 + (count + random.nextInt(3)) % 4;
    }

    private static int few(Random random) {
        return 1 + random.nextInt(3);
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(n -> prefix + n).toList();
    }

    boolean has(Mistake mistake) {
        return mistakes.contains(mistake);
    }
}
