package io.ringfence.spring;

import io.ringfence.Afterwards;
import io.ringfence.ReplicaHost;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/** Shuts the application down when its node has ended, with the exit code of a standalone node. */
final class NodeExit implements ApplicationListener<ApplicationStartedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(NodeExit.class);

    @Override
    public void onApplicationEvent(ApplicationStartedEvent started) {
        ConfigurableApplicationContext context = started.getApplicationContext();
        Object bean = context.getBeanFactory().getSingleton(RingfenceAutoConfiguration.HOST);
        if (!(bean instanceof ReplicaHost<?, ?> host)) return;
        boolean ownsProcess = runsMain(started.getSpringApplication().getMainApplicationClass());
        Executor thread = task -> new Thread(task, "ringfence-exit").start();
        host.whenEnded().thenAcceptAsync(how -> exit(context, how, ownsProcess), thread);
    }

    /** In a test or in a servlet container, the process does not belong to the application. */
    private static boolean runsMain(Class<?> main) {
        List<String> calls =
                StackWalker.getInstance()
                        .walk(
                                all ->
                                        all.map(f -> f.getClassName() + "#" + f.getMethodName())
                                                .toList());
        return main != null
                && calls.contains(main.getName() + "#main")
                && calls.stream().noneMatch(call -> call.matches("org\\.(junit|testng)\\..*"));
    }

    private static void exit(
            ConfigurableApplicationContext context, Afterwards how, boolean ownsProcess) {
        if (!context.isActive()) return;
        LOG.warn("the application shuts down, because its Ringfence node has ended");
        AvailabilityChangeEvent.publish(context, LivenessState.BROKEN);
        int code = SpringApplication.exit(context, () -> how == Afterwards.FAIL ? 1 : 0);
        if (ownsProcess) System.exit(code);
    }
}
