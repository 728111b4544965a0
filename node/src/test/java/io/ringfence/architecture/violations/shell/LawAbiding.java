package io.ringfence.architecture.violations.shell;

import io.ringfence.architecture.violations.protocol.Event;
import io.ringfence.architecture.violations.protocol.Term;
import java.util.List;

/** Breaks no rule: it only passes on what the protocol decided. */
public final class LawAbiding {
    List<String> describe(List<Event> events, Term term) {
        return events.stream().map(event -> describe(event, term)).toList();
    }

    private static String describe(Event event, Term term) {
        if (event instanceof Event.TermAdvanced e) return term.equals(e.term()) + " " + e.term();
        return event.toString() + term.value();
    }
}
