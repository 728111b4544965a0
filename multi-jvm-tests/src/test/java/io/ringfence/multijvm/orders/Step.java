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
    ERASURE;

    private static final int DRAWN = 7;

    /**
     * Seven different steps in random order, with releases and a backup before those that need one.
     */
    static List<Step> draw(Random random) {
        List<Step> steps = new ArrayList<>(List.of(values()));
        steps.removeAll(List.of(RELEASE, BACKUP));
        Collections.shuffle(steps, random);
        steps = new ArrayList<>(steps.subList(0, DRAWN));
        if (steps.contains(RESTORE)) insert(steps, BACKUP, steps.indexOf(RESTORE), random);
        insert(steps, RELEASE, steps.contains(ROLLBACK) ? steps.indexOf(ROLLBACK) : DRAWN, random);
        insert(steps, RELEASE, steps.size(), random);
        return steps;
    }

    private static void insert(List<Step> steps, Step step, int latest, Random random) {
        steps.add(random.nextInt(latest + 1), step);
    }
}
