package io.ringfence.benchmarks;

import io.ringfence.benchmarks.load.Measurement;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The process of a {@link Turn}. It runs until it yields to other turns, or exits. */
final class RunningTurn {
    private static final long STOP_SECONDS = 90;

    private final String system;
    private final Process process;
    private final BufferedReader lines;
    private final Thread ending = new Thread(this::stop, "stop-turn");
    private final List<Result> results = new ArrayList<>();
    private boolean waits;

    private RunningTurn(String system, Process process) {
        this.system = system;
        this.process = process;
        this.lines = process.inputReader();
    }

    /** Returns when the process yields or exits. */
    static RunningTurn start(String system, List<String> command) throws IOException {
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        RunningTurn turn = new RunningTurn(system, process);
        Runtime.getRuntime().addShutdownHook(turn.ending);
        turn.listen();
        return turn;
    }

    /**
     * Resumes the waiting processes one at a time, until all have exited. The order is reversed in
     * each round, so that a machine that slows down favours none of them.
     */
    static void interleave(List<RunningTurn> turns) throws IOException {
        List<RunningTurn> order = new ArrayList<>(turns);
        while (order.stream().anyMatch(turn -> turn.waits)) {
            for (RunningTurn turn : order) turn.goOn();
            Collections.reverse(order);
        }
    }

    private void goOn() throws IOException {
        if (!waits) return;
        System.err.println("  " + system);
        // If the process has exited meanwhile, its exit code reports the failure.
        if (process.isAlive()) {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
        }
        listen();
    }

    private void listen() throws IOException {
        String line = lines.readLine();
        while (line != null && !line.equals(Measurement.WAITING)) {
            read(line);
            line = lines.readLine();
        }
        waits = line != null;
    }

    private void read(String line) {
        String[] fields = line.split("\t");
        if (fields.length == 3 && fields[0].equals(Measurement.RESULT)) {
            results.add(new Result(fields[1], system, Double.parseDouble(fields[2])));
        } else {
            System.err.println(line);
        }
    }

    /**
     * All results of the process. Call it once the process no longer yields.
     *
     * @throws IOException if the process failed; it has printed the reason to standard error
     */
    List<Result> results() throws IOException, InterruptedException {
        int code = process.waitFor();
        lines.close();
        Runtime.getRuntime().removeShutdownHook(ending);
        if (code != 0) throw new IOException(system + " was not measured");
        return results;
    }

    /** The process stops its servers before it exits. */
    private void stop() {
        process.destroy();
        try {
            process.waitFor(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
