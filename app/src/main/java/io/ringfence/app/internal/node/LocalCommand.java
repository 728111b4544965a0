package io.ringfence.app.internal.node;

import io.ringfence.persistence.StartupException;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that works on this machine's processes and files, and contacts no node. */
public abstract class LocalCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    /** Reports an invalid option as a usage error. */
    protected final <T> T validated(Supplier<T> option) {
        try {
            return option.get();
        } catch (IllegalArgumentException | StartupException e) {
            throw usageError(e.getMessage());
        }
    }

    protected final ParameterException usageError(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }

    /** Whether the option is on the command line, and not from a variable or a setting. */
    protected final boolean isTyped(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }
}
