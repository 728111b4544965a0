package io.ringfence.app.command.mistakes;

import static io.ringfence.app.command.mistakes.Scenario.Procedure.RECOVERY;
import static io.ringfence.app.command.mistakes.Scenario.Procedure.REPARTITION;
import static io.ringfence.app.command.mistakes.Scenario.Procedure.RESTORE;

import io.ringfence.app.command.mistakes.Scenario.Procedure;
import java.util.List;
import java.util.regex.Pattern;

/** What an operator does wrong, with the words of which a refusal must have one. */
enum Mistake {
    BACKUP_KILLED("manifest.json|is not empty", RESTORE, REPARTITION),
    BACKUP_REPEATED("is not empty", RESTORE, REPARTITION),
    FREEZE_SKIPPED("backup --freeze", REPARTITION),
    MIXED_FILES("of different moments", RESTORE, REPARTITION),
    WRONG_BACKUP("the same backup|backup --freeze", RESTORE, REPARTITION),
    WRONG_N_RESTORED("\\d+ partitions", RESTORE, REPARTITION),
    WRONG_N_STARTED("\\d+ partitions", RESTORE, REPARTITION, RECOVERY),
    WRONG_VOTERS("restored with|voters", RESTORE, REPARTITION),
    OLD_DIRECTORY("has data|belongs to|advisory lock", RESTORE, REPARTITION),
    OLD_DATABASE("has data|advisory lock", RESTORE, REPARTITION),
    /** The node's own directory then lacks the backup. */
    NEIGHBOURS_DIRECTORY(
            "has data|belongs to|has its journal in|no backup|no data of the group|"
                    + Mistake.UNFINISHED,
            RESTORE,
            REPARTITION),
    STARTED_TOO_EARLY("has data|no backup", RESTORE, REPARTITION),
    GROUP_FORGOTTEN("no data of the group", RESTORE, REPARTITION),
    NODE_SKIPPED("no backup|" + Mistake.UNFINISHED, RESTORE, REPARTITION, RECOVERY),
    STEP_KILLED(
            "did not complete|has data|no backup|" + Mistake.UNFINISHED,
            RESTORE,
            REPARTITION,
            RECOVERY),
    STEP_REPEATED("has data|are stale", RESTORE, REPARTITION, RECOVERY),
    DRY_RUN_SKIPPED("no findings", RECOVERY),
    STALE_FINDINGS("are stale", RECOVERY),
    WRONG_LOST("--lost", RECOVERY),
    LOST_NODES_FIRST("recover-group", RECOVERY),
    OLD_NODES_RETURN(Mistake.STRANGER, RESTORE, REPARTITION, RECOVERY),
    OLD_NODES_FIRST(Mistake.STRANGER, RESTORE, REPARTITION, RECOVERY);

    /** The manual's sign that a group needs a recovery. */
    static final String NO_MAJORITY = "too few responding replicas hold this group's data";

    private static final String UNFINISHED = "recover-group|finish the restore|" + NO_MAJORITY;
    private static final String STRANGER =
            "(earlier|later|another) group named|from before the restore|a second one|advisory"
                    + " lock";

    private final Pattern cause;
    private final List<Procedure> procedures;

    Mistake(String cause, Procedure... procedures) {
        this.cause = Pattern.compile(cause);
        this.procedures = List.of(procedures);
    }

    /** Where nothing at all, or only another backup, is restored, no node can know better. */
    boolean fits(Scenario scenario) {
        return procedures.contains(scenario.procedure())
                && switch (this) {
                    case GROUP_FORGOTTEN -> scenario.groups().size() > 1;
                    case OLD_DATABASE -> scenario.external();
                    case WRONG_BACKUP, NODE_SKIPPED, NEIGHBOURS_DIRECTORY ->
                            scenario.after().nodes().size() > 1;
                    default -> true;
                };
    }

    boolean explains(String refusal) {
        return cause.matcher(refusal).find();
    }
}
