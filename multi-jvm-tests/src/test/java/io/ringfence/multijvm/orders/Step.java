package io.ringfence.multijvm.orders;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** What may happen to the service. */
enum Step {
    /** All nodes get the next release, in turn. */
    RELEASE,

    /** One node gets the next release, and leads. It keeps that release through later steps. */
    CANARY,

    /** The canary, or else all nodes, get the release before. Later steps run on that. */
    ROLLBACK,

    /** A leader's node is killed, or all nodes and their databases are. */
    KILL,
    WIPE,

    /** A leader's disk is nearly full, or completely. */
    FULL_DISK,

    /** The service's own database is down until the logs are compacted. */
    OUTAGE,
    BACKUP,
    RESTORE,
    REPARTITION,
    IMPORT,

    /** The consumer fails, and stays down through the following steps. */
    CONSUMER_DOWN,
    REWIND,

    /** Each segment of one or two nodes gets a flipped bit. */
    FLIPPED_BITS,

    /** The orders are exported before their migration. */
    EXPORT,

    /** That export is corrected, and imported after the migration. */
    REIMPORT,
    ERASURE;

    private static final List<Step> OPERATIONS =
            List.of(CANARY, ROLLBACK, KILL, WIPE, FULL_DISK, OUTAGE, RESTORE, REPARTITION, IMPORT);

    /** The steps that depend on the segments and the kept events that the others leave. */
    private static final List<Step> ON_STORED_DATA =
            List.of(CONSUMER_DOWN, REWIND, FLIPPED_BITS, REIMPORT, ERASURE);

    /**
     * Two releases, four operations and three steps on stored data, with the backup and the export
     * that these need, in random order.
     *
     * @param migration the number of the release with the migration
     */
    static List<Step> draw(Random random, int migration) {
        List<Step> steps;
        do {
            steps = new ArrayList<>(List.of(RELEASE, RELEASE));
            steps.addAll(some(OPERATIONS, 4, random));
            steps.addAll(some(ON_STORED_DATA, 3, random));
        } while (steps.contains(REIMPORT) && migration > Collections.frequency(steps, RELEASE));
        if (steps.contains(RESTORE)) steps.add(BACKUP);
        if (steps.contains(REIMPORT)) steps.add(EXPORT);
        do {
            Collections.shuffle(steps, random);
        } while (!isInOrder(steps, migration));
        return steps;
    }

    private static List<Step> some(List<Step> steps, int count, Random random) {
        List<Step> shuffled = new ArrayList<>(steps);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, count);
    }

    private static boolean isInOrder(List<Step> steps, int migration) {
        for (int n = 0; n < steps.size(); n++) {
            List<Step> before = steps.subList(0, n);
            int releases = Collections.frequency(before, RELEASE);
            boolean possible =
                    switch (steps.get(n)) {
                        case ROLLBACK -> releases > 0;
                        case RESTORE -> before.contains(BACKUP);
                        case CONSUMER_DOWN -> n + Ledger.STEPS_DOWN < steps.size();
                        case EXPORT -> releases + Collections.frequency(before, CANARY) < migration;
                        case REIMPORT -> releases >= migration;
                        default -> true;
                    };
            if (!possible) return false;
        }
        return true;
    }
}
