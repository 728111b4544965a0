package io.ringfence.app.command.local;

import io.ringfence.persistence.StartupException;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that works on this machine's processes and files, and contacts no node. */
abstract class LocalCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    /** Reports an invalid option as a usage error. */
    final <T> T validated(Supplier<T> option) {
        try {
            return option.get();
        } catch (IllegalArgumentException | StartupException e) {
            throw usageError(e.getMessage());
        }
    }

    final ParameterException usageError(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }

    /** Whether the option is on the command line, and not from a variable or a setting. */
    final boolean isTyped(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }
}
