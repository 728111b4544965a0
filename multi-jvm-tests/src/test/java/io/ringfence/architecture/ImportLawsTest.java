package io.ringfence.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.ringfence.architecture.violations.multijvm.KnowsTheInside;
import io.ringfence.architecture.violations.multijvm.LawAbiding;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class ImportLawsTest {
    private static final ArchRule THEIR_LAW =
            ImportLaws.standsOutside(
                    "io.ringfence.architecture.violations.multijvm",
                    "io.ringfence.architecture.violations.internal..",
                    "io.ringfence.architecture.violations.protocol..");

    @Test
    void testsOfClustersStandOutside() {
        JavaClasses tests = new ClassFileImporter().importPackages("io.ringfence.multijvm");
        ImportLaws.standsOutside(
                        "io.ringfence.multijvm",
                        "io.ringfence.internal..",
                        "io.ringfence.protocol..")
                .check(tests);
    }

    @ParameterizedTest
    @ValueSource(strings = {"internal.ReplicaActor", "protocol.Term"})
    void aLookInsideIsFound(String inside) {
        JavaClasses breaker = new ClassFileImporter().importClasses(KnowsTheInside.class);
        assertThat(THEIR_LAW.evaluate(breaker).getFailureReport().toString())
                .contains("<io.ringfence.architecture.violations." + inside + ">");
    }

    @Test
    void whatIsPublicIsAllowed() {
        THEIR_LAW.check(new ClassFileImporter().importClasses(LawAbiding.class));
    }
}
