package io.ringfence.app.command.mistakes;

import static io.ringfence.app.command.mistakes.Mistake.DRY_RUN_SKIPPED;
import static io.ringfence.app.command.mistakes.Mistake.LOST_NODES_FIRST;
import static io.ringfence.app.command.mistakes.Mistake.NODE_SKIPPED;
import static io.ringfence.app.command.mistakes.Mistake.OLD_NODES_FIRST;
import static io.ringfence.app.command.mistakes.Mistake.OLD_NODES_RETURN;
import static io.ringfence.app.command.mistakes.Mistake.STALE_FINDINGS;
import static io.ringfence.app.command.mistakes.Mistake.STEP_KILLED;
import static io.ringfence.app.command.mistakes.Mistake.STEP_REPEATED;
import static io.ringfence.app.command.mistakes.Mistake.WRONG_LOST;
import static io.ringfence.app.command.mistakes.Mistake.WRONG_N_STARTED;

import io.ringfence.app.command.mistakes.Run.Refusal;
import io.ringfence.app.command.mistakes.Scenario.Layout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two nodes lose their disks, and {@code recover-group} continues from the others. */
final class Recovery {
    private final Run run;
    private final Operator operator;
    private final List<String> groups;
    private final Layout layout;
    private final List<Node> old;
    private final List<Node> lost;
    private final List<Node> survivors;
    private final List<Node> replacements;
    private final List<Node> fresh;

    /** Most mistakes are made with this group on this survivor. */
    private final Node victim;

    private final String unlucky;
    private final Map<String, Path> findings = new TreeMap<>();

    Recovery(Run run) {
        this.run = run;
        operator = run.operator();
        groups = run.scenario().groups();
        layout = run.scenario().before();
        old = run.shuffled(run.site().newNodes(layout));
        lost = old.subList(0, 2);
        survivors = old.subList(2, old.size());
        replacements = lost.stream().map(node -> run.site().newNode(node.id, layout)).toList();
        fresh = Stream.concat(survivors.stream(), replacements.stream()).toList();
        victim = run.any(survivors);
        unlucky = run.any(groups);
        groups.forEach(group -> findings.put(group, run.site().newPath("findings")));
    }

    void carryOut() {
        run.startExact(old);
        if (run.has(STALE_FINDINGS)) {
            run.stop(List.of(victim));
            operator.run(recover(unlucky, lost).on(victim));
            run.startExact(old);
        }
        loseTwoDisks();
        if (run.has(LOST_NODES_FIRST)) run.start(replacements);
        for (String group : run.shuffled(groups)) {
            if (group.equals(unlucky)) recoverWrongly();
            else recover(group);
        }
        if (run.has(OLD_NODES_FIRST)) run.start(lost);
        if (run.has(WRONG_N_STARTED)) {
            int wrong = Scenario.other(layout.partitions(), run.random());
            run.any(fresh).layout = new Layout(layout.nodes(), wrong);
        }
        run.startAndCorrect(fresh, this::correct);
        if (run.has(OLD_NODES_RETURN) || run.has(OLD_NODES_FIRST)) run.oldNodesReturn(lost, fresh);
        run.backUp(victim);
    }

    /** One survivor misses the last payments, so a recovery may lose those, and no others. */
    private void loseTwoDisks() {
        for (String group : groups) operator.succeed(Line.of("snapshot").at(victim, group));
        Node behind = run.any(survivors);
        run.stop(List.of(behind));
        for (String group : groups) {
            Model model = run.customers().models.get(group);
            Customers.Round last = run.customers().pay(lost, group, model);
            last.done().join();
            last.payments().forEach(model::mayLose);
        }
        operator.note("crash, and lose the disks of " + lost);
        run.site().crash(old);
    }

    private void recoverWrongly() {
        Line yes = recover(unlucky, lost).with("--yes");
        if (run.has(DRY_RUN_SKIPPED)) operator.requireRefused(yes.on(victim));
        if (run.has(STALE_FINDINGS)) {
            survivors.stream()
                    .filter(node -> !node.equals(victim))
                    .forEach(node -> operator.run(recover(unlucky, lost).on(node)));
            operator.requireRefused(yes.on(victim));
        }
        dryRuns(unlucky);
        if (run.has(WRONG_LOST)) {
            List<Node> wrong = List.of(lost.get(0), run.any(List.of(lost.get(0), victim)));
            operator.attempt(recover(unlucky, wrong).with("--yes").on(victim));
        }
        for (Node node : run.shuffled(survivors)) {
            if (!node.equals(victim)) {
                operator.succeed(yes.on(node));
            } else if (run.has(STEP_KILLED)) {
                Duration after = Duration.ofMillis(run.random().nextInt(1_500));
                operator.kill(yes.on(node), output -> output.contains("The placement"), after);
                if (run.random().nextBoolean()) operator.succeed(yes.on(node));
            } else if (!run.has(NODE_SKIPPED)) {
                operator.succeed(yes.on(node));
            }
        }
        if (run.has(STEP_REPEATED)) recover(unlucky);
    }

    private void recover(String group) {
        dryRuns(group);
        for (Node node : run.shuffled(survivors)) {
            operator.succeed(recover(group, lost).with("--yes").on(node));
        }
    }

    private void dryRuns(String group) {
        for (Node node : run.shuffled(survivors)) operator.run(recover(group, lost).on(node));
    }

    private Line recover(String group, List<Node> gone) {
        String ids = gone.stream().map(node -> node.id).collect(Collectors.joining(","));
        return Line.of(
                "recover-group --group %s --findings %s --lost %s",
                group, findings.get(group), ids);
    }

    /** Recovers again. By now every node has a disk. */
    private void correct(Refusal refusal) {
        run.stop(lost);
        run.stop(fresh);
        fresh.forEach(node -> node.layout = layout);
        for (String group : groups) {
            if (!refusal.advice().names(group)) continue;
            Line again =
                    Line.of("recover-group --group %s --findings %s", group, findings.get(group));
            fresh.forEach(node -> operator.run(again.on(node)));
            fresh.forEach(node -> operator.succeed(again.with("--yes").on(node)));
        }
    }
}
