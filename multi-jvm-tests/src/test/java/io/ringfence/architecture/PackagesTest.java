package io.ringfence.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.ringfence.architecture.violations.rooms.one.One;
import io.ringfence.architecture.violations.rooms.two.Two;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dependencies between packages run one way, so that each can be read after those it uses. */
@Tag("ci")
class PackagesTest {
    private static final JavaClasses PRODUCT =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("io.ringfence");

    private static ArchRule hasNoCycle(String parent) {
        return slices().matching(parent + ".(*)..").should().beFreeOfCycles();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.ringfence.protocol",
                "io.ringfence.persistence",
                "io.ringfence.internal"
            })
    void thePackagesBelowHaveNoCycle(String parent) {
        hasNoCycle(parent).check(PRODUCT);
    }

    @Test
    void theValuesOfTheProtocolDoNotKnowItsRules() {
        noClasses()
                .that()
                .resideInAPackage("io.ringfence.protocol")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.ringfence.protocol.(*)..")
                .check(PRODUCT);
    }

    @Test
    void theActorsDoNotKnowWhoStartsThem() {
        noClasses()
                .that()
                .resideInAPackage("io.ringfence.internal.(*)..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.ringfence.internal")
                .check(PRODUCT);
    }

    @Test
    void aCycleIsFound() {
        JavaClasses cycle = new ClassFileImporter().importClasses(One.class, Two.class);
        String violations =
                hasNoCycle("io.ringfence.architecture.violations.rooms")
                        .evaluate(cycle)
                        .getFailureReport()
                        .toString();
        assertThat(violations).contains("Cycle detected", "One.two", "Two.one");
    }
}
