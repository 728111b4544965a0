package io.ringfence.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Applies the same entries in separate JVMs with different environments. */
final class JvmCheck<S, C, R> {
    private static final int PLAIN_JVMS = 3;

    private final RemoteCheck remoteCheck;
    private final List<LogEntry> log;

    /** The log is the complete logs of several seeds, concatenated. */
    JvmCheck(MachineSource<S, C, R> source, List<LogEntry> log) {
        this.remoteCheck = RemoteCheck.of(source, log);
        this.log = log;
    }

    /** Compares the other JVMs' results with those of this JVM. */
    void check(List<Result> here) {
        List<OtherJvm> started = new ArrayList<>();
        try {
            for (List<JvmSetting> environment : JvmSetting.ENVIRONMENTS) {
                started.add(OtherJvm.start(remoteCheck, environment));
            }
            for (int i = 0; i < started.size(); i++) {
                compare(here, started.get(i).results(), JvmSetting.ENVIRONMENTS.get(i));
            }
        } finally {
            started.forEach(OtherJvm::close);
        }
    }

    private void compare(List<Result> here, List<Result> there, List<JvmSetting> settings) {
        for (int i = 0; i < log.size(); i++) {
            if (here.get(i).same(there.get(i))) continue;
            here.get(i)
                    .requireSame(
                            there.get(i), Property.JVMS_AGREE, log.get(i), why(here, settings));
        }
    }

    /** Finds the setting that causes the difference on its own. */
    private String why(List<Result> here, List<JvmSetting> settings) {
        if (!othersAgree(here)) {
            return "in any other JVM, where Set.of, Map.of and hash codes have another order";
        }
        for (JvmSetting each : settings) {
            if (!agrees(here, List.of(each))) return "in a JVM with " + each.name();
        }
        return "in a JVM with "
                + String.join(", ", settings.stream().map(JvmSetting::name).toList());
    }

    /** Uses several JVMs, because one may iterate a set in this JVM's order by chance. */
    private boolean othersAgree(List<Result> here) {
        return IntStream.range(0, PLAIN_JVMS).allMatch(i -> agrees(here, List.of()));
    }

    private boolean agrees(List<Result> here, List<JvmSetting> settings) {
        try (OtherJvm other = OtherJvm.start(remoteCheck, settings)) {
            List<Result> there = other.results();
            for (int i = 0; i < log.size(); i++) {
                if (!here.get(i).same(there.get(i))) return false;
            }
            return true;
        }
    }
}
