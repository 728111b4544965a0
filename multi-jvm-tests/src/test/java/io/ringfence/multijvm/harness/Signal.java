package io.ringfence.multijvm.harness;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** A signal to one process, by its id. */
public enum Signal {
    /** Pauses the process, which cannot notice it. */
    STOP,
    /** Resumes the process. */
    CONT,
    /** Kills the process. PostgreSQL flushes nothing. */
    KILL,
    /** Stops PostgreSQL at once, like a crash, but releases its shared memory. */
    QUIT;

    private static final int SECONDS_MAX = 60;

    /** Ignores a process that has already exited. */
    public void send(ProcessHandle process) {
        try {
            Process kill =
                    new ProcessBuilder("kill", "-s", name(), Long.toString(process.pid())).start();
            if (!kill.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
                kill.destroyForcibly();
                throw new IllegalStateException("kill did not end");
            }
            if (kill.exitValue() != 0 && process.isAlive()) {
                throw new IllegalStateException("cannot send " + name() + " to " + process.pid());
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot run kill", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
