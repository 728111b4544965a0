package io.ringfence.app.command.mistakes;

import static io.ringfence.app.command.mistakes.Mistake.BACKUP_KILLED;
import static io.ringfence.app.command.mistakes.Mistake.BACKUP_REPEATED;
import static io.ringfence.app.command.mistakes.Mistake.FREEZE_SKIPPED;
import static io.ringfence.app.command.mistakes.Mistake.GROUP_FORGOTTEN;
import static io.ringfence.app.command.mistakes.Mistake.MIXED_FILES;
import static io.ringfence.app.command.mistakes.Mistake.NEIGHBOURS_DIRECTORY;
import static io.ringfence.app.command.mistakes.Mistake.NODE_SKIPPED;
import static io.ringfence.app.command.mistakes.Mistake.OLD_DATABASE;
import static io.ringfence.app.command.mistakes.Mistake.OLD_DIRECTORY;
import static io.ringfence.app.command.mistakes.Mistake.OLD_NODES_FIRST;
import static io.ringfence.app.command.mistakes.Mistake.OLD_NODES_RETURN;
import static io.ringfence.app.command.mistakes.Mistake.STARTED_TOO_EARLY;
import static io.ringfence.app.command.mistakes.Mistake.STEP_KILLED;
import static io.ringfence.app.command.mistakes.Mistake.STEP_REPEATED;
import static io.ringfence.app.command.mistakes.Mistake.WRONG_BACKUP;
import static io.ringfence.app.command.mistakes.Mistake.WRONG_N_RESTORED;
import static io.ringfence.app.command.mistakes.Mistake.WRONG_N_STARTED;
import static io.ringfence.app.command.mistakes.Mistake.WRONG_VOTERS;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.mistakes.Operator.Output;
import io.ringfence.app.command.mistakes.Run.Refusal;
import io.ringfence.app.command.mistakes.Scenario.Layout;
import io.ringfence.app.command.mistakes.Scenario.Procedure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A backup and a restore into a new cluster, with the same or another number of partitions. */
final class Restore {
    private final Run run;
    private final Operator operator;
    private final Site site;
    private final List<String> groups;
    private final Layout after;
    private final boolean freezes;
    private final List<Node> old;
    private final List<Node> fresh;

    /** Most mistakes are made with this group on this node. */
    private final Node victim;

    private final String unlucky;
    private final Map<String, Path> backups = new TreeMap<>();
    private final Map<String, Model> saved = new TreeMap<>();
    private Path earlier;
    private int corrections;

    Restore(Run run) {
        this.run = run;
        operator = run.operator();
        site = run.site();
        groups = run.scenario().groups();
        after = run.scenario().after();
        freezes = run.scenario().procedure() == Procedure.REPARTITION;
        old = site.newNodes(run.scenario().before());
        fresh = site.newNodes(after);
        victim = run.any(fresh);
        unlucky = run.any(groups);
    }

    void carryOut() throws IOException {
        run.startExact(old);
        if (run.has(MIXED_FILES) || run.has(WRONG_BACKUP)) saveAnEarlierBackup();
        if (run.has(FREEZE_SKIPPED)) skipTheFreeze();
        for (String group : run.shuffled(groups)) backUp(group);
        run.customers().pay(old);
        run.stop(old);
        saved.forEach((group, model) -> run.customers().models.put(group, model.copy()));

        List<Node> returning = reuseOldDisks();
        restoreWithMistakes();
        if (run.has(OLD_NODES_FIRST)) run.start(returning);
        if (run.has(WRONG_N_STARTED)) victim.layout = new Layout(after.nodes(), wrongN());
        run.startAndCorrect(fresh, this::correct);
        if (run.has(OLD_NODES_RETURN) || run.has(OLD_NODES_FIRST)) {
            run.oldNodesReturn(returning, fresh);
        }
        run.backUp(victim);
    }

    private void saveAnEarlierBackup() {
        earlier = site.newPath("earlier");
        operator.succeed(backup(earlier, unlucky, freezes));
        if (freezes) operator.succeed(Line.of("unfreeze").at(old.get(0), unlucky));
        run.requireExact(old);
    }

    private void skipTheFreeze() {
        Path unfrozen = site.newPath("unfrozen");
        operator.succeed(backup(unfrozen, unlucky, false));
        operator.requireRefused(restore(unfrozen, after).on(victim));
    }

    private void backUp(String group) {
        Path directory = site.newPath(group);
        if (run.has(BACKUP_KILLED) && group.equals(unlucky)) directory = killABackup(directory);
        Model model = run.customers().models.get(group);
        Customers.Round during = run.customers().pay(old, group, model);
        saved.put(group, model.copy());
        operator.succeed(backup(directory, group, freezes));
        during.done().join();
        if (run.has(BACKUP_REPEATED)) {
            operator.requireRefused(backup(directory, group, freezes));
            directory = site.newPath(group);
            operator.succeed(backup(directory, group, freezes));
        }
        // A frozen backup has every write that was ever acknowledged.
        if (freezes) {
            run.customers().pay(old, group, model).done().join();
            saved.put(group, model.copy());
        }
        backups.put(group, directory);
    }

    /** Returns the directory for the next attempt. */
    private Path killABackup(Path directory) {
        Line line = backup(directory, unlucky, freezes);
        operator.kill(line, output -> Files.exists(directory), upTo(600));
        if (!Files.exists(directory.resolve("manifest.json"))) {
            operator.requireRefused(restore(directory, after).on(victim));
        }
        return site.newPath(unlucky);
    }

    private Line backup(Path directory, String group, boolean frozen) {
        return Line.of(frozen ? "backup --freeze %s" : "backup %s", directory)
                .at(run.any(old), group);
    }

    /** Returns the old nodes that have kept their disks. */
    private List<Node> reuseOldDisks() {
        List<Node> kept = new ArrayList<>(old);
        for (int i = 0; i < Math.min(old.size(), fresh.size()); i++) {
            Node node = fresh.get(i);
            boolean directory = run.has(OLD_DIRECTORY) && node.equals(victim);
            boolean database = run.has(OLD_DATABASE);
            if (directory) node.directory = old.get(i).directory;
            if (directory || database) {
                node.database = old.get(i).database;
                kept.remove(old.get(i));
            }
        }
        return kept;
    }

    private void restoreWithMistakes() throws IOException {
        if (run.has(STARTED_TOO_EARLY)) {
            run.start(List.of(victim));
            run.stop(List.of(victim));
        }
        for (Node node : run.shuffled(fresh)) {
            for (String group : run.shuffled(groups)) {
                if (isSkipped(node, group)) continue;
                if (node.equals(victim) && group.equals(unlucky)) restoreWrongly();
                else restore(node, group);
            }
        }
    }

    private boolean isSkipped(Node node, String group) {
        boolean forgotten = run.has(GROUP_FORGOTTEN) && group.equals(unlucky);
        return forgotten || (run.has(NODE_SKIPPED) && node.equals(victim));
    }

    private void restoreWrongly() throws IOException {
        if (run.has(MIXED_FILES)) operator.requireRefused(restore(mixed(), after).on(victim));
        Path backup = run.has(WRONG_BACKUP) ? earlier : backups.get(unlucky);
        Line line =
                restore(
                        backup,
                        new Layout(
                                run.has(WRONG_VOTERS) ? wrongVoters() : after.nodes(),
                                run.has(WRONG_N_RESTORED) ? wrongN() : after.partitions()));
        if (run.has(NEIGHBOURS_DIRECTORY)) {
            Node neighbour = fresh.get((fresh.indexOf(victim) + 1) % fresh.size());
            operator.attempt(line.with("--replica %s", victim.id).on(neighbour));
        } else if (run.has(STEP_KILLED)) {
            Path mark = victim.directory.resolve("restored-" + unlucky + ".properties");
            operator.kill(line.on(victim), output -> Files.exists(mark), upTo(4_000));
            if (run.random().nextBoolean()) restore(victim, unlucky);
        } else if (!operator.insist(victim, line).isOk()) {
            restore(victim, unlucky);
        }
        if (run.has(STEP_REPEATED)) restore(victim, unlucky);
    }

    /** A copy of the backup with one file of the earlier one. */
    private Path mixed() throws IOException {
        Path mixed = Files.createDirectory(site.newPath("mixed"));
        for (String name : backups.get(unlucky).toFile().list()) {
            Files.copy(backups.get(unlucky).resolve(name), mixed.resolve(name));
        }
        String first = unlucky + "-0.backup";
        Files.copy(earlier.resolve(first), mixed.resolve(first), REPLACE_EXISTING);
        return mixed;
    }

    private List<String> wrongVoters() {
        return fresh.size() > 1 ? List.of(victim.id) : List.of(victim.id, "r9");
    }

    private int wrongN() {
        return Scenario.other(after.partitions(), run.random());
    }

    private Duration upTo(int millis) {
        return Duration.ofMillis(run.random().nextInt(millis));
    }

    private static Line restore(Path backup, Layout layout) {
        return Line.of(
                "restore %s --partitions %s --voters %s",
                backup, layout.partitions(), String.join(",", layout.nodes()));
    }

    /** The right command must succeed, or lead there with its advice. */
    private void restore(Node node, String group) {
        Output last = operator.insist(node, restore(backups.get(group), after));
        assertThat(last.isOk()).as("the last refusal has advice to follow").isTrue();
    }

    /**
     * Restores the group again: at first perhaps only on the node where that went wrong, then on
     * all nodes, and at last on new disks.
     */
    private void correct(Refusal refusal) {
        boolean alone =
                ++corrections == 1
                        && !refusal.advice().isForAllNodes()
                        && run.random().nextBoolean();
        boolean anew = corrections > 3;
        List<Node> nodes = alone ? List.of(victim) : fresh;
        run.stop(old);
        run.stop(nodes);
        for (Node node : nodes) {
            node.layout = after;
            if (anew) site.newDirectory(node);
            if (anew) site.newDatabase(node);
        }
        for (String group : groups) {
            if (!anew && !refusal.advice().names(group)) continue;
            nodes.forEach(node -> restore(node, group));
            if (!alone) run.customers().models.put(group, saved.get(group).copy());
        }
    }
}
