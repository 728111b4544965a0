package io.ringfence.testkit;

import java.util.ArrayList;
import java.util.List;

/** Checks a complete log, applied from its first entry or from a snapshot. */
final class LogCheck<S, C, R> {
    private static final int ENTRIES_AFTER_RESTORE = 40;

    private final Subject<S, C, R> subject;
    private final List<LogEntry> log;
    private final List<Result> results = new ArrayList<>();

    LogCheck(Subject<S, C, R> subject, List<LogEntry> log) {
        this.subject = subject;
        this.log = log;
    }

    /** Returns the result of each entry. */
    List<Result> check() {
        EntryCheck<S, C, R> entries = new EntryCheck<>(subject);
        MachineReplica<S, C, R> copy = subject.copy();
        for (LogEntry entry : log) results.add(entries.check(copy, entry));
        Ticks.awaitNext();
        replay(subject.copy(), Property.CLOCKLESS, "some time later");
        copy.setState(copy.machine().empty());
        replay(copy, Property.STATE_IS_ALL, "on a reused state machine instance");
        restoreEverywhere();
        return results;
    }

    /** Restores a snapshot after each entry, and checks that it behaves like the original. */
    private void restoreEverywhere() {
        MachineReplica<S, C, R> copy = subject.copy();
        for (int i = 1; i < log.size(); i++) {
            LogEntry last = log.get(i - 1);
            copy.apply(last);
            MachineReplica<S, C, R> restored = copy.restored();
            String how = "after a restore at " + last.context().entryId();
            for (int j = i; j < Math.min(log.size(), i + ENTRIES_AFTER_RESTORE); j++) {
                compare(restored, j, Property.RESTORED_GOES_ON, how);
            }
        }
    }

    private void replay(MachineReplica<S, C, R> copy, Property property, String how) {
        for (int i = 0; i < log.size(); i++) compare(copy, i, property, how);
    }

    private void compare(MachineReplica<S, C, R> copy, int at, Property property, String how) {
        results.get(at).requireSame(copy.apply(log.get(at)), property, log.get(at), how);
    }
}
