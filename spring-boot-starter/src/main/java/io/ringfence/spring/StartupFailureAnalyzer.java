package io.ringfence.spring;

import io.ringfence.persistence.StartupException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports why a node cannot start without a stack trace. The message includes the remedy. */
final class StartupFailureAnalyzer extends AbstractFailureAnalyzer<StartupException> {
    @Override
    protected FailureAnalysis analyze(Throwable root, StartupException cause) {
        return new FailureAnalysis("Ringfence cannot start: " + cause.getMessage(), null, cause);
    }
}
