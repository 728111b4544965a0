package io.ringfence.internal.replica.context;

import akka.actor.typed.ActorSystem;
import io.ringfence.HeapStatus;
import io.ringfence.ProcessStatus;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.protocol.internal.message.HeapReading;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.function.Predicate;

/** This node's process, for the status pages of all nodes. */
public record ThisProcess(Settings.Groups settings, NodeHeap heap, NodeDisk entities) {
    private static final String VERSION =
            Optional.ofNullable(ThisProcess.class.getPackage().getImplementationVersion())
                    .orElse("");

    public static ThisProcess of(ActorSystem<?> system) {
        return new ThisProcess(
                Settings.of(system).groups(), NodeHeap.of(system), NodeDisk.of(system));
    }

    private static Optional<String> nonEmpty(String text) {
        return Optional.of(text).filter(Predicate.not(String::isEmpty));
    }

    public ProcessStatus status() {
        Runtime runtime = Runtime.getRuntime();
        Optional<File> disk = nonEmpty(settings.statusDirectory()).map(File::new);
        HeapReading now = heap.reading();
        return new ProcessStatus(
                VERSION,
                ManagementFactory.getRuntimeMXBean().getUptime(),
                runtime.totalMemory() - runtime.freeMemory(),
                runtime.maxMemory(),
                disk.map(File::getUsableSpace).orElse(0L),
                disk.map(File::getTotalSpace).orElse(0L),
                nonEmpty(settings.statusPage()),
                Optional.of(
                        new HeapStatus(
                                now.level().number(),
                                now.liveBytes(),
                                now.maxBytes(),
                                now.fullBytes())),
                entities.level().number());
    }
}
