package io.ringfence.internal.node.runtime;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a signal into a graceful shutdown. The current actor system leaves the cluster; if there is
 * none, the runner thread that would start one is interrupted. The process exits once the runner
 * has closed everything else. If the actor system does not terminate in time, the runner is
 * interrupted too, so that no database is left running.
 */
public final class ShutdownSequence {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownSequence.class);
    private static final Duration GRACE = Duration.ofSeconds(60);

    /** After an actor called {@code System.exit}, which may block its dispatcher's only thread. */
    private static final Duration GRACE_WITHOUT_THREAD = Duration.ofSeconds(10);

    /** The time for stopping the database after the actor system failed to terminate. */
    private static final Duration RELEASE = Duration.ofSeconds(30);

    private final Thread runner;
    private final CountDownLatch requested = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private Optional<ActorSystem<?>> current = Optional.empty();
    private boolean creating;

    private ShutdownSequence(Thread runner) {
        this.runner = runner;
    }

    /** Installs a shutdown hook. The runner must call {@link #end} after closing everything. */
    public static ShutdownSequence withHook(Thread runner) {
        ShutdownSequence sequence = withoutHook(runner);
        Runtime.getRuntime().addShutdownHook(new Thread(sequence::hook, "ringfence-stop"));
        return sequence;
    }

    /** Installs no shutdown hook, for an application that calls {@link #stop} itself. */
    public static ShutdownSequence withoutHook(Thread runner) {
        return new ShutdownSequence(runner);
    }

    private void hook() {
        if (ended.getCount() > 0) LOG.info("stopping");
        stop();
    }

    /** Starts the shutdown if necessary, and waits until it completes. */
    public void stop() {
        if (ended.getCount() == 0) return;
        request();
        try {
            Duration grace = grace(exitingStack());
            if (ended.await(grace.toSeconds(), TimeUnit.SECONDS)) return;
            if (grace.isZero()) {
                LOG.error("exiting after a fatal error, without leaving the cluster");
            } else LOG.error("did not stop cleanly within {} s", grace.toSeconds());
            // A process that keeps running must hold its data while its actor system can write.
            if (exitingStack().isEmpty()) return;
            runner.interrupt();
            if (!ended.await(RELEASE.toSeconds(), TimeUnit.SECONDS)) {
                LOG.error("the database did not stop within {} s", RELEASE.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * A thread that calls {@code System.exit} blocks until all shutdown hooks are done. Akka calls
     * it on the thread of a fatal error, and the actor system may need that thread to terminate.
     */
    private static Duration grace(List<StackTraceElement> exiting) {
        List<String> inAkka =
                exiting.stream()
                        .filter(frame -> frame.getClassName().startsWith("akka."))
                        .map(StackTraceElement::getMethodName)
                        .toList();
        if (inAkka.isEmpty()) return GRACE;
        return inAkka.contains("uncaughtException") ? Duration.ZERO : GRACE_WITHOUT_THREAD;
    }

    /** The stack of the thread that runs the shutdown hooks; empty unless the JVM is exiting. */
    private static List<StackTraceElement> exitingStack() {
        return Thread.getAllStackTraces().values().stream()
                .map(List::of)
                .filter(stack -> stack.stream().anyMatch(ShutdownSequence::runsHooks))
                .findAny()
                .orElse(List.of());
    }

    private static boolean runsHooks(StackTraceElement frame) {
        return frame.getClassName().equals("java.lang.Shutdown")
                && frame.getMethodName().equals("runHooks");
    }

    private synchronized void request() {
        requested.countDown();
        if (current.isPresent()) {
            leave(current.get());
        } else if (!creating) {
            runner.interrupt();
        }
    }

    private static void leave(ActorSystem<?> system) {
        CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.jvmExitReason());
    }

    /**
     * Defers a shutdown until {@link #setCurrent} or {@link #clearCurrent}. Akka does not terminate
     * an actor system whose creation is interrupted, so its threads and its port would leak.
     */
    synchronized void beginCreation() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException("interrupted before the actor system was created");
        }
        creating = true;
    }

    /** Sets the actor system that must leave the cluster on shutdown. */
    synchronized void setCurrent(ActorSystem<?> system) {
        creating = false;
        current = Optional.of(system);
        if (requested()) leave(system);
    }

    synchronized void clearCurrent() {
        creating = false;
        current = Optional.empty();
    }

    public boolean requested() {
        return requested.getCount() == 0;
    }

    /** Sleeps, and throws as soon as a shutdown is requested. */
    void pause(Duration period) throws InterruptedException {
        if (requested.await(period.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new InterruptedException("shutdown was requested");
        }
    }

    /** Signals that everything is closed. */
    public void end() {
        ended.countDown();
    }
}
