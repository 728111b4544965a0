package io.ringfence.testkit;

import java.util.ArrayList;
import java.util.List;

/** Checks the final log of each simulation run, and the steps of each replica. */
final class LogsCheck<S, C, R> {
    private final Subject<S, C, R> subject;
    private final List<LogEntry> log = new ArrayList<>();
    private final List<Result> results = new ArrayList<>();

    LogsCheck(Subject<S, C, R> subject) {
        this.subject = subject;
    }

    void check(Scenario scenario) {
        results.addAll(new LogCheck<>(subject, scenario.log()).check());
        log.addAll(scenario.log());
        new GroupCheck<>(subject, scenario.entries()).check(scenario.steps());
    }

    /** Applies all entries checked so far in other JVMs. */
    void checkJvms() {
        if (!log.isEmpty()) new JvmCheck<>(subject.source(), log).check(results);
    }
}
