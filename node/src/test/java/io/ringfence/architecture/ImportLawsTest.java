package io.ringfence.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.ringfence.ReplicaHost;
import io.ringfence.architecture.violations.shell.AsksTheDatabase;
import io.ringfence.architecture.violations.shell.ComparesTerms;
import io.ringfence.architecture.violations.shell.LawAbiding;
import io.ringfence.architecture.violations.shell.MakesEvents;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class ImportLawsTest {
    private static final String[] SHELLS = {"io.ringfence", "io.ringfence.internal.."};

    /** The shells are all in this module. */
    private static final JavaClasses MODULE =
            new ClassFileImporter()
                    .importUrl(
                            ReplicaHost.class.getProtectionDomain().getCodeSource().getLocation());

    private static final String EVENT = "io.ringfence.protocol.replica.Event";
    private static final String TERM = "io.ringfence.protocol.Term";
    private static final String BREAKERS = "io.ringfence.architecture.violations.shell";
    private static final String THEIR_PROTOCOL = "io.ringfence.architecture.violations.protocol";
    private static final ArchRule NO_DATABASE = ImportLaws.touchesNoDatabase(BREAKERS);
    private static final ArchRule NO_EVENT =
            ImportLaws.makesNoEvent(THEIR_PROTOCOL + ".Event", BREAKERS);
    private static final ArchRule NO_TERM =
            ImportLaws.comparesNoTerm(THEIR_PROTOCOL + ".Term", BREAKERS);

    @Test
    void aShellTouchesNoDatabase() {
        ImportLaws.touchesNoDatabase(SHELLS).check(MODULE);
    }

    @Test
    void aShellMakesNoEvent() {
        ImportLaws.makesNoEvent(EVENT, SHELLS).check(MODULE);
    }

    @Test
    void aShellComparesNoTerm() {
        ImportLaws.comparesNoTerm(TERM, SHELLS).check(MODULE);
    }

    /** An embedding application supplies any kind of registry, or none. */
    @Test
    void aShellKnowsNoKindOfRegistry() {
        ImportLaws.knowsNoKindOfRegistry(SHELLS).check(MODULE);
    }

    /** The rules match by name, so they would pass vacuously if a name no longer existed. */
    @ParameterizedTest
    @ValueSource(strings = {EVENT, TERM})
    void theTypesThatTheRulesNameExist(String name) throws ClassNotFoundException {
        assertThat(Class.forName(name)).isNotNull();
        assertThat(MODULE.contain(ReplicaHost.class)).isTrue();
    }

    @Test
    void theDatabaseInAShellIsFound() {
        assertThat(violations(NO_DATABASE, AsksTheDatabase.class))
                .contains("<java.sql.DriverManager");
    }

    @ParameterizedTest
    @ValueSource(strings = {"aCall()", "aReference()", "aFunction()"})
    void anEventMadeInAShellIsFound(String how) {
        assertThat(violations(NO_EVENT, MakesEvents.class)).contains("MakesEvents." + how + ">");
    }

    @ParameterizedTest
    @ValueSource(strings = {"isBefore", "isAfter", "compareTo", "max"})
    void aTermComparedInAShellIsFound(String how) {
        assertThat(violations(NO_TERM, ComparesTerms.class))
                .contains("<" + THEIR_PROTOCOL + ".Term." + how + "(");
    }

    @Test
    void handingEventsAndTermsOnIsAllowed() {
        JavaClasses abiding = new ClassFileImporter().importClasses(LawAbiding.class);
        NO_DATABASE.check(abiding);
        NO_EVENT.check(abiding);
        NO_TERM.check(abiding);
    }

    private static String violations(ArchRule law, Class<?> breaker) {
        JavaClasses classes = new ClassFileImporter().importClasses(breaker);
        return law.evaluate(classes).getFailureReport().toString();
    }
}
