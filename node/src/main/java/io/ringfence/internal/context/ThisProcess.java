package io.ringfence.internal.context;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import io.ringfence.HeapStatus;
import io.ringfence.ProcessStatus;
import io.ringfence.internal.memory.NodeHeap;
import io.ringfence.protocol.message.HeapReading;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * This node's process, for the status pages of all nodes.
 *
 * @param directory selects the disk whose usage is shown
 * @param page the URL of this node's status page
 */
public record ThisProcess(Optional<String> directory, Optional<String> page, NodeHeap heap) {
    private static final String VERSION =
            Optional.ofNullable(ThisProcess.class.getPackage().getImplementationVersion())
                    .orElse("");

    public static ThisProcess of(ActorSystem<?> system) {
        Config config = system.settings().config();
        return new ThisProcess(
                nonEmpty(config, "ringfence.status.directory"),
                nonEmpty(config, "ringfence.status.page"),
                NodeHeap.of(system));
    }

    private static Optional<String> nonEmpty(Config config, String path) {
        return Optional.of(config.getString(path)).filter(Predicate.not(String::isEmpty));
    }

    public ProcessStatus status() {
        Runtime runtime = Runtime.getRuntime();
        Optional<File> disk = directory.map(File::new);
        HeapReading now = heap.reading();
        return new ProcessStatus(
                VERSION,
                ManagementFactory.getRuntimeMXBean().getUptime(),
                runtime.totalMemory() - runtime.freeMemory(),
                runtime.maxMemory(),
                disk.map(File::getUsableSpace).orElse(0L),
                disk.map(File::getTotalSpace).orElse(0L),
                page,
                Optional.of(
                        new HeapStatus(
                                now.level().number(),
                                now.liveBytes(),
                                now.maxBytes(),
                                now.fullBytes())));
    }
}
